package io.triadmq.bench.own;

import io.triadmq.client.Message;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;

/** The part of TriadMQ's client that sends transactional messages, and one that sees what became of them. */
final class OwnTransactions implements AutoCloseable {
    private final TransactionProducer producer;
    private final PullConsumer reader;

    OwnTransactions(String nameServers) {
        producer = TransactionProducer.builder("bench-transactions")
                .nameServers(nameServers)
                .check((message, id) -> Resolution.COMMIT)
                .build();
        reader = PullConsumer.builder("bench-reader").nameServers(nameServers).build();
    }

    void transact(String topic, byte[] body) {
        var unused = producer.sendAndResolveAsync(new Message(topic, body), (message, id) -> Resolution.COMMIT);
    }

    long visible(String topic) {
        return reader.queues(topic).stream().mapToLong(reader::endOffset).sum();
    }

    @Override
    public void close() {
        producer.close();
        reader.close();
    }
}
