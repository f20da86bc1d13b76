package io.triadmq.broker.service.access.sealing;

import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.MetadataCommand;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Switches a broker group to a new cluster key, the key that encrypts ("seals") the stored passwords. The leader
 * "adopts" the key by writing its id to the log, and then has the stored users sealed with it. This covers both the
 * first encryption and a rotation.
 *
 * <p>Each node reads a list of keys from its {@code clusterKeyFile}. The leader adopts a key only when it comes first
 * in every node's list. So no node meets a record that it cannot decrypt, and operators can change the key files node
 * by node. Thread-safe; never blocks.
 *
 * <p>The broker encrypts every user record with AES-256-GCM before it enters the log. User names, rules and messages
 * are not encrypted. The key file has one key on each line, in Base64 or hex, and may have comments that start with
 * {@code #}. A node does not start if the file is absent, unreadable or malformed. While {@code cluster-key-pending}
 * lasts, a broker group that has no users yet creates none, so a new cluster never writes a readable password. A broker
 * group that already has users goes on storing them unencrypted, and encrypts them all once the key is in use.
 *
 * <p>Passwords from before the key stay readable in each node's RocksDB state until it logs {@code
 * event=passwords-sealed}, seconds later. They stay in log segments until retention deletes them, which never deletes
 * the newest one, and in older backups. After a rotation, old segments still hold records that the old key opens.
 */
public final class KeyAdoption {
    /** How often to call {@link #check}. The first user of a new cluster waits for the adoption. */
    public static final long CHECK_MILLIS = 200;

    private static final Logger LOG = LoggerFactory.getLogger(KeyAdoption.class);

    private final UserRecords records;
    private final Leadership leadership;
    private final Function<String, CompletableFuture<List<String>>> membersWithout;
    private final CommandProposer proposer;
    private final Runnable reseal;
    private final AtomicBoolean inFlight = new AtomicBoolean();

    private volatile List<String> awaited = List.of();

    /**
     * @param membersWithout for a key id, the ids of the other members that do not answer or have another first key
     * @param reseal seals some stale records with the adopted key
     */
    public KeyAdoption(
            UserRecords records,
            Leadership leadership,
            Function<String, CompletableFuture<List<String>>> membersWithout,
            CommandProposer proposer,
            Runnable reseal) {
        this.records = records;
        this.leadership = leadership;
        this.membersWithout = membersWithout;
        this.proposer = proposer;
        this.reseal = reseal;
    }

    public void check() {
        String wanted = records.keys().firstId();
        if (wanted == null || !leadership.current().leading()) {
            awaited = List.of();
            return;
        }
        reseal.run();
        if (!wanted.equals(records.survey().adoptedKey()) && inFlight.compareAndSet(false, true)) {
            var unused = membersWithout
                    .apply(wanted)
                    .thenAccept(members -> adoptUnlessAwaited(wanted, members))
                    .exceptionally(failure -> {
                        LOG.warn("the members' cluster keys are not known yet: {}", failure.toString());
                        inFlight.set(false);
                        return null;
                    });
        }
    }

    private void adoptUnlessAwaited(String keyId, List<String> members) {
        awaited = members;
        if (!members.isEmpty()) {
            inFlight.set(false);
            return;
        }
        LOG.info("event=cluster-key-adopted key={}: all members have it, so passwords are encrypted with it", keyId);
        proposer.propose(
                new MetadataCommand.PutSetting(UserRecords.ADOPTED_KEY, keyId), outcome -> inFlight.set(false));
    }

    /** The members that kept this leader from adopting its key at the last check. */
    List<String> awaited() {
        return awaited;
    }
}
