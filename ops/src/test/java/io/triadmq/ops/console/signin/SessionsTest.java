package io.triadmq.ops.console.signin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Credentials;
import io.triadmq.ops.console.web.Basis;
import io.triadmq.ops.console.web.Change;
import io.triadmq.ops.console.web.Session;
import io.triadmq.ops.console.web.Ticket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SessionsTest {
    private Instant now = Instant.EPOCH;
    private final Sessions sessions = new Sessions(() -> now);

    @Test
    void session_endsAfterItsLifetime() {
        Session session = sessions.open("admin", null);
        now = now.plus(Sessions.LIFETIME).minusSeconds(1);
        assertEquals(session, sessions.find(session.id()));
        now = now.plusSeconds(1);
        assertNull(sessions.find(session.id()));
    }

    @Test
    void atTheLimit_theOldestSessionEnds() {
        List<Session> opened = IntStream.rangeClosed(0, Sessions.CAPACITY)
                .mapToObj(i -> sessions.open("admin", null))
                .toList();
        assertNull(sessions.find(opened.get(0).id()));
        assertNotNull(sessions.find(opened.get(1).id()));
    }

    private Session openSso(String subject) {
        Sessions.Expiry expiry = new Sessions.Expiry(Duration.ofSeconds(100), Duration.ofSeconds(60));
        return sessions.openSso("ann", new Session.Sso(subject, ""), new Credentials("u", "p"), () -> null, expiry);
    }

    @Test
    void ssoSession_endsWhenIdle_andAfterItsLifetimeEvenIfUsed() {
        Session idle = openSso("1");
        Session used = openSso("2");
        now = now.plusSeconds(59);
        assertNotNull(sessions.find(idle.id()));
        sessions.touch(used);
        now = now.plusSeconds(40);
        assertNull(sessions.find(idle.id()));
        assertNotNull(sessions.find(used.id()));
        sessions.touch(used);
        now = now.plusSeconds(1);
        assertNull(sessions.find(used.id()));
    }

    @Test
    void person_evictsOnlyTheirOwnSessions() {
        Session admin = sessions.open("admin", null);
        Session other = openSso("1");
        Session own = openSso("2");
        IntStream.range(0, Sessions.SSO_CAPACITY).forEach(i -> openSso("2"));
        assertNull(sessions.find(own.id()));
        assertNotNull(sessions.find(other.id()));
        assertNotNull(sessions.find(admin.id()));
    }

    @Test
    void ticket_expires() {
        Session session = sessions.open("admin", null);
        Change change =
                new Change("", "", List.of(), null, List.of(), "", "/", new Basis(), () -> new Change.Done("", "/"));
        String ticket = session.hold(new Ticket.Review(change, () -> change));
        assertTrue(session.held(ticket).isPresent());
        now = now.plus(Session.CONFIRM_TIMEOUT);
        assertTrue(session.held(ticket).isEmpty());
    }

    @Test
    void failedSignIns_blockTheirAddressForAMinute() {
        SignInThrottle throttle = new SignInThrottle(() -> now);
        for (int i = 0; i < SignInThrottle.ATTEMPTS; i++) {
            assertTrue(throttle.allows("a"));
            throttle.forgive("a");
            assertTrue(throttle.allows("a"));
        }
        assertFalse(throttle.allows("a"));
        assertTrue(throttle.allows("b"));
        now = now.plus(SignInThrottle.WINDOW);
        assertTrue(throttle.allows("a"));
    }
}
