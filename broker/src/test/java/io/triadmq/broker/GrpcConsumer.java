package io.triadmq.broker;

import static io.triadmq.broker.GrpcClient.resource;
import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.AckMessageEntry;
import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.ChangeInvisibleDurationResponse;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.QueryAssignmentResponse;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Status;
import com.google.protobuf.Duration;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.triadmq.broker.fixture.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** One member of a consumer group, which makes the calls of an SDK for one topic and sends no Settings. */
final class GrpcConsumer {
    static final long LONG_MILLIS = 600_000;

    final GrpcClient client;
    private final String group;
    private final String topic;

    /** A complete response to a receive. */
    record Received(Status status, List<Message> messages) {
        static Received of(List<ReceiveMessageResponse> responses) {
            List<Status> statuses = responses.stream()
                    .filter(ReceiveMessageResponse::hasStatus)
                    .map(ReceiveMessageResponse::getStatus)
                    .toList();
            assertEquals(1, statuses.size(), "statuses in a response");
            return new Received(
                    statuses.get(0),
                    responses.stream()
                            .filter(ReceiveMessageResponse::hasMessage)
                            .map(ReceiveMessageResponse::getMessage)
                            .toList());
        }

        List<Message> ok() {
            assertEquals(Code.OK, status.getCode(), status.getMessage());
            return messages;
        }
    }

    GrpcConsumer(GrpcClient client, String group, String topic) {
        this.client = client;
        this.group = group;
        this.topic = topic;
    }

    static Duration millis(long millis) {
        return Duration.newBuilder()
                .setSeconds(millis / 1000)
                .setNanos((int) (millis % 1000) * 1_000_000)
                .build();
    }

    static List<String> bodies(List<Message> messages) {
        return messages.stream()
                .map(message -> message.getBody().toStringUtf8())
                .toList();
    }

    static String handleOf(Message message) {
        return message.getSystemProperties().getReceiptHandle();
    }

    static int attemptOf(Message message) {
        return message.getSystemProperties().getDeliveryAttempt();
    }

    /** A SimpleConsumer's request to the first broker group, which does not wait. */
    ReceiveMessageRequest.Builder simple() {
        return ReceiveMessageRequest.newBuilder()
                .setGroup(resource(group))
                .setMessageQueue(MessageQueue.newBuilder()
                        .setTopic(resource(topic))
                        .setBroker(apache.rocketmq.v2.Broker.newBuilder().setName("broker-a")))
                .setFilterExpression(
                        FilterExpression.newBuilder().setType(FilterType.TAG).setExpression("*"))
                .setBatchSize(32)
                .setInvisibleDuration(millis(LONG_MILLIS))
                .setLongPollingTimeout(millis(0));
    }

    /** A PushConsumer's request for queue 0, which does not wait. */
    ReceiveMessageRequest.Builder push() {
        return simple().setAutoRenew(true).clearInvisibleDuration();
    }

    Received receive(ReceiveMessageRequest.Builder request) {
        List<ReceiveMessageResponse> responses = new ArrayList<>();
        client.stub().receiveMessage(request.build()).forEachRemaining(responses::add);
        return Received.of(responses);
    }

    /** Cancelling the future cancels the call. */
    CompletableFuture<Received> start(ReceiveMessageRequest.Builder request) {
        CompletableFuture<Received> result = new CompletableFuture<>();
        List<ReceiveMessageResponse> responses = new ArrayList<>();
        client.async()
                .receiveMessage(
                        request.build(), new ClientResponseObserver<ReceiveMessageRequest, ReceiveMessageResponse>() {
                            @Override
                            public void beforeStart(ClientCallStreamObserver<ReceiveMessageRequest> call) {
                                var unused = result.whenComplete((received, failure) -> {
                                    if (result.isCancelled()) {
                                        call.cancel("the test cancels the receive", null);
                                    }
                                });
                            }

                            @Override
                            public void onNext(ReceiveMessageResponse response) {
                                responses.add(response);
                            }

                            @Override
                            public void onError(Throwable failure) {
                                result.completeExceptionally(failure);
                            }

                            @Override
                            public void onCompleted() {
                                result.complete(Received.of(responses));
                            }
                        });
        return result;
    }

    /** Repeats the request until it has brought so many messages. */
    List<Message> await(int count, ReceiveMessageRequest.Builder request) throws TimeoutException {
        List<Message> all = new ArrayList<>();
        Waits.until(count + " messages", () -> {
            all.addAll(receive(request.clone().setLongPollingTimeout(millis(1_000)))
                    .ok());
            return all.size() >= count;
        });
        return all;
    }

    AckMessageResponse ack(List<String> handles) {
        AckMessageRequest.Builder request =
                AckMessageRequest.newBuilder().setGroup(resource(group)).setTopic(resource(topic));
        handles.forEach(
                handle -> request.addEntries(AckMessageEntry.newBuilder().setReceiptHandle(handle)));
        return client.stub().ackMessage(request.build());
    }

    Code ack(Message message) {
        return ack(List.of(handleOf(message))).getStatus().getCode();
    }

    ChangeInvisibleDurationResponse change(String handle, long millis, boolean suspend) {
        return client.stub()
                .changeInvisibleDuration(ChangeInvisibleDurationRequest.newBuilder()
                        .setGroup(resource(group))
                        .setTopic(resource(topic))
                        .setReceiptHandle(handle)
                        .setInvisibleDuration(millis(millis))
                        .setSuspend(suspend)
                        .build());
    }

    /** Reports a failed attempt, as a PushConsumer does. */
    Code retryAfter(Message message, long millis) {
        return change(handleOf(message), millis, false).getStatus().getCode();
    }

    Code moveToDeadLetters(String handle) {
        return client.stub()
                .forwardMessageToDeadLetterQueue(ForwardMessageToDeadLetterQueueRequest.newBuilder()
                        .setGroup(resource(group))
                        .setTopic(resource(topic))
                        .setReceiptHandle(handle)
                        .build())
                .getStatus()
                .getCode();
    }

    QueryAssignmentResponse assignment() {
        return client.stub()
                .queryAssignment(QueryAssignmentRequest.newBuilder()
                        .setGroup(resource(group))
                        .setTopic(resource(topic))
                        .setEndpoints(client.accessPoint())
                        .build());
    }
}
