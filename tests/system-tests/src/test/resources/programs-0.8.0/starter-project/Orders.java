package shop;

import io.triadmq.spring.TriadListener;
import io.triadmq.spring.TriadTemplate;
import java.time.Duration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Ships an order when it is paid, and lets it expire when it is not. Each message commits with the change of the row. */
@Service
public class Orders {
    static final Duration TIME_TO_PAY = Duration.ofMinutes(30);

    private final JdbcTemplate database;
    private final TriadTemplate triad;

    public Orders(JdbcTemplate database, TriadTemplate triad) {
        this.database = database;
        this.triad = triad;
    }

    @Transactional
    public void place(String id) {
        database.update("INSERT INTO orders VALUES (?, 'PLACED')", id);
        // The order's id is the message's name and its payload.
        triad.schedule("OrderTimeouts", id, TIME_TO_PAY, id);
    }

    @Transactional
    public void pay(String id) {
        if (!changeState(id, "PLACED", "PAID")) {
            throw new IllegalStateException(id + " does not wait for a payment");
        }
        triad.cancel("OrderTimeouts", id);
        triad.send("PaidOrders", id, id);
    }

    /** With {@code once}, the update and the record that the message is consumed share one transaction. */
    @TriadListener(topic = "PaidOrders", group = "shipping", orderly = true, once = true)
    public void ship(String id) {
        if (changeState(id, "PAID", "SHIPPED")) {
            System.out.println("shipped " + id);
        }
    }

    /** A timeout can fire until the payment begins to commit, so the conditional UPDATE decides. */
    @TriadListener(topic = "OrderTimeouts", group = "expiry", once = true)
    public void expire(String id) {
        if (changeState(id, "PLACED", "EXPIRED")) {
            System.out.println("expired " + id);
        }
    }

    public String state(String id) {
        return database.queryForObject("SELECT state FROM orders WHERE id = ?", String.class, id);
    }

    private boolean changeState(String id, String from, String to) {
        return database.update("UPDATE orders SET state = ? WHERE id = ? AND state = ?", to, id, from) == 1;
    }
}
