package io.triadmq.broker.grpc.consume;

import apache.rocketmq.v2.AckMessageEntry;
import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.AckMessageResultEntry;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Status;
import io.triadmq.broker.grpc.base.Statuses;
import io.triadmq.broker.service.outcome.Outcome;
import java.util.List;

/** The statuses and responses that several of the consumers' calls share. */
final class ConsumeStatuses {
    static final Status MALFORMED_HANDLE =
            Statuses.of(Code.INVALID_RECEIPT_HANDLE, "the receipt handle does not come from a TriadMQ broker");

    static final Status NOT_LEASED = Statuses.of(
            Code.INVALID_RECEIPT_HANDLE,
            "the consumer no longer holds the message: its invisible duration has ended, or it was acknowledged");

    static final ReceiveMessageResponse RECEIVE_OK =
            ReceiveMessageResponse.newBuilder().setStatus(Statuses.OK).build();

    static final Outcome<List<ReceiveMessageResponse>> NO_MESSAGE = Outcome.done(List.of(RECEIVE_OK));

    /** Replaces {@link #NO_MESSAGE} for the SDKs that need it. Nodes never send it to each other. */
    static final Outcome<List<ReceiveMessageResponse>> NOT_FOUND =
            Outcome.done(List.of(ReceiveMessageResponse.newBuilder()
                    .setStatus(Statuses.of(Code.MESSAGE_NOT_FOUND, "no new message"))
                    .build()));

    /** A leader's empty answer that has ended early, see {@link TopicWatches}. The client gets {@link #NO_MESSAGE} instead. */
    static final Outcome<List<ReceiveMessageResponse>> OTHER_TOPIC_HAS_MESSAGES =
            Outcome.done(List.of(ReceiveMessageResponse.newBuilder()
                    .setStatus(Statuses.of(Code.OK, "another subscribed topic has messages"))
                    .build()));

    private ConsumeStatuses() {}

    static boolean hasMessages(Outcome<List<ReceiveMessageResponse>> outcome) {
        return outcome instanceof Outcome.Done<List<ReceiveMessageResponse>> done
                && done.value().stream().anyMatch(ReceiveMessageResponse::hasMessage);
    }

    /** @param statuses one for each entry of the request, in its order; not empty */
    static AckMessageResponse perEntry(AckMessageRequest request, List<Status> statuses) {
        AckMessageResponse.Builder response = AckMessageResponse.newBuilder();
        Status first = statuses.get(0);
        boolean mixed = false;
        for (int i = 0; i < statuses.size(); i++) {
            AckMessageEntry entry = request.getEntries(i);
            mixed |= statuses.get(i).getCode() != first.getCode();
            response.addEntries(AckMessageResultEntry.newBuilder()
                    .setMessageId(entry.getMessageId())
                    .setReceiptHandle(entry.getReceiptHandle())
                    .setStatus(statuses.get(i)));
        }
        return response.setStatus(mixed ? Statuses.of(Code.MULTIPLE_RESULTS, "see the entries") : first)
                .build();
    }
}
