package io.triadmq.broker.service.access;

import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.protocol.body.UserInfo;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives a user a new password while the current one stays valid, and drops that previous password later. Runs on the
 * leader of the broker group that decides changes of users (the "owner" of the catalog, the cluster-wide metadata), and
 * never blocks. A change calls its callback exactly once. Thread-safe.
 *
 * <p>A third password is refused until the previous one is dropped, because applications may still use that. The audit
 * trail has the address of an application that still uses a dropped password.
 */
public final class PasswordRotation {
    private final UserService users;
    private final Catalog catalog;

    public PasswordRotation(UserService users, Catalog catalog) {
        this.users = users;
        this.catalog = catalog;
    }

    /**
     * Never ends the validity of a password. So a user who has two can only swap them, or repeat the request after a lost response.
     */
    public void rotate(String name, @Nullable String password, Consumer<Outcome<?>> done) {
        change(name, done, known -> {
            if (!catalog.hasOwner()) {
                throw new RefusedException(
                        Cause.NOT_READY, "a previous password needs a catalog with an owner; see triad status");
            }
            if (password == null || password.isEmpty()) {
                throw RefusedException.invalid("user " + name + " needs a new password");
            }
            String previous = users.previousPasswordOf(name);
            boolean repeated = password.equals(known.password());
            if (repeated && previous == null) {
                throw RefusedException.invalid(
                        "user " + name + " already has this password, and no previous one to keep");
            }
            if (!repeated && previous != null && !previous.equals(password)) {
                throw RefusedException.invalid(
                        "user " + name + " still has a previous password, which applications may use;"
                                + " first run triad user drop-previous-password " + name);
            }
            users.store(
                    new UserInfo(name, password, known.userType(), known.userStatus()),
                    repeated ? previous : known.password(),
                    done);
        });
    }

    public void dropPrevious(String name, Consumer<Outcome<?>> done) {
        change(name, done, known -> {
            if (catalog.hasOwner()) {
                users.store(known, null, done);
            } else {
                // Only a catalog with an owner has previous passwords.
                done.accept(Outcome.done(known));
            }
        });
    }

    private void change(String name, Consumer<Outcome<?>> done, Consumer<UserInfo> work) {
        try {
            UserInfo known = users.findReadable(name);
            if (known == null) {
                done.accept(UserService.missing(name));
            } else {
                work.accept(known);
            }
        } catch (RefusedException refusal) {
            done.accept(refusal.outcome());
        }
    }
}
