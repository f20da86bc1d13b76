package io.triadmq.protocol.catalog;

import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.UserInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The body of PUT_ACCOUNTS.
 *
 * @param replacesRules whether an account's rules replace all rules of its user; otherwise only those about the same resources
 */
public record AccountList(List<Account> accounts, boolean replacesRules) implements Body {
    /** The most accounts in one request. Their users and rules are 100 keys of the catalog, which one log entry can change. */
    public static final int MAX_ACCOUNTS = 50;

    /** The audit record of a request with this much JSON has every rule. */
    private static final int MAX_BYTES = 16_000;

    /**
     * @param user the user to create; null keeps the existing one
     * @param rules their subject is ignored
     */
    public record Account(String name, @Nullable UserInfo user, AclInfo rules) implements Body {
        public Account {
            Objects.requireNonNull(name, "name is missing");
            Objects.requireNonNull(rules, "rules is missing");
        }

        /** The subject under which the brokers store the rules. */
        public String subject() {
            return "User:" + name;
        }
    }

    public AccountList(@Nullable List<Account> accounts, boolean replacesRules) {
        this.replacesRules = replacesRules;
        this.accounts = accounts == null ? List.of() : List.copyOf(accounts);
    }

    /** Divides accounts among requests, in order. A very large account has a request of its own. */
    public static List<AccountList> split(List<Account> all, boolean replacesRules) {
        List<AccountList> lists = new ArrayList<>();
        List<Account> next = new ArrayList<>();
        int bytes = 0;
        for (Account account : all) {
            int size = account.toJson().length;
            if (!next.isEmpty() && (next.size() == MAX_ACCOUNTS || bytes + size > MAX_BYTES)) {
                lists.add(new AccountList(next, replacesRules));
                next.clear();
                bytes = 0;
            }
            next.add(account);
            bytes += size;
        }
        if (!next.isEmpty()) {
            lists.add(new AccountList(next, replacesRules));
        }
        return lists;
    }
}
