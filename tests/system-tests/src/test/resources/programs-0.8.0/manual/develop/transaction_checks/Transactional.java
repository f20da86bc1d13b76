package manual.develop.transaction_checks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;

public final class Transactional {
    /** Stands for a database table that the local transaction writes, with the transaction id as its primary key. */
    private static final Map<String, Resolution> OUTCOMES = new ConcurrentHashMap<>();

    public static void main(String[] arguments) throws InterruptedException {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        ConcurrentListener listener = messages -> {
            messages.forEach(message -> received.add(new String(message.body(), UTF_8)));
            return ConcurrentListener.Result.SUCCESS;
        };
        try (PushConsumer consumer = PushConsumer.builder("payee").subscribe("Payments", "*").start(listener);
                TransactionProducer producer = TransactionProducer.builder("payer")
                        .check((message, id) -> firstOutcome(id, Resolution.ROLLBACK))
                        .build()) {
            for (int amount : List.of(5000, 500)) {
                Message payment = new Message("Payments", ("payment of " + amount).getBytes(UTF_8));
                Resolution outcome = producer.send(payment, (message, id) -> debit(id, amount)).local();
                System.out.println("debit of " + amount + ": " + outcome);
            }
            System.out.println("received: " + received.take());
        }
    }

    /** The local transaction. It refuses amounts above 1000. */
    private static Resolution debit(String id, int amount) {
        return firstOutcome(id, amount <= 1000 ? Resolution.COMMIT : Resolution.ROLLBACK);
    }

    /** The first outcome for an id wins, so a check and a slow local transaction cannot disagree. */
    private static Resolution firstOutcome(String id, Resolution outcome) {
        return OUTCOMES.computeIfAbsent(id, absent -> outcome);
    }
}
