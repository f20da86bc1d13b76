package shop;

import io.triadmq.spring.TriadListener;
import io.triadmq.spring.TriadTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

@SpringBootApplication
public class Shop {
    public record Order(String id, int amount) {}
    public record Paid(Order order) {}
    public record Invoice(Order order) {}

    private final JdbcTemplate database;
    private final TriadTemplate triad;

    public Shop(JdbcTemplate database, TriadTemplate triad) {
        this.database = database;
        this.triad = triad;
    }

    @Transactional
    public void pay(Order order) {
        database.update("INSERT INTO payments VALUES (?, ?)", order.id(), order.amount());
        triad.send("Orders", order.id(), new Paid(order));
        triad.send("Invoices", order.id(), new Invoice(order));
    }

    @TriadListener(topic = "Orders", group = "shipping", orderly = true, once = true)
    public void ship(Paid paid) {
        database.update("INSERT INTO shipments VALUES (?)", paid.order().id());
        System.out.println("shipped " + paid.order().id());
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments).getBean(Shop.class).pay(new Order("order-17", 500));
    }
}
