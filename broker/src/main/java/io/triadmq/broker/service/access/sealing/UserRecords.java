package io.triadmq.broker.service.access.sealing;

import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.protocol.body.UserInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and encodes the users, each of which is stored as one replicated name-value setting. A record is JSON. It is
 * encrypted ("sealed") once the broker group has "adopted" a cluster key, that is, agreed on one key from the nodes'
 * key files. The id of that key is a replicated setting too, so every leader seals with a key that all nodes have.
 * Thread-safe.
 */
public final class UserRecords {
    private static final String PREFIX = "user/";

    /** The setting that holds the id of the adopted key. */
    static final String ADOPTED_KEY = "sealing/key";

    /**
     * The state of sealing at one version of the settings.
     *
     * @param adoptedKey null while records are stored unencrypted
     * @param users the number of records
     * @param stale the names of the settings that this node can open and that the adopted key has not sealed
     * @param missingKeys the ids of the keys that sealed a record and that this node lacks
     */
    record Survey(long version, @Nullable String adoptedKey, int users, List<String> stale, Set<String> missingKeys) {}

    private final Settings settings;
    private final KeyRing keys;
    private volatile Survey survey = new Survey(-1, null, 0, List.of(), Set.of());

    public UserRecords(Settings settings, KeyRing keys) {
        this.settings = settings;
        this.keys = keys;
    }

    /** Name of the setting that holds a user. */
    public static String settingOf(String user) {
        return PREFIX + user;
    }

    /** All users. A user whose record this node cannot open has only a name. */
    public List<UserInfo> all() {
        return allStored().stream().map(StoredUser::user).toList();
    }

    /** As {@link #all}, with the previous passwords. */
    public List<StoredUser> allStored() {
        return settings.startingWith(PREFIX).entrySet().stream()
                .map(setting -> read(setting.getKey(), setting.getValue()))
                .toList();
    }

    /** Null when there is no such user. A user whose record this node cannot open has only a name. */
    public @Nullable UserInfo find(String user) {
        String text = settings.get(settingOf(user));
        return text == null ? null : read(settingOf(user), text).user();
    }

    private StoredUser read(String setting, String text) {
        String json = keys.open(setting, text);
        return json == null
                ? new StoredUser(setting.substring(PREFIX.length()), null, null, null, null)
                : StoredUser.parse(json);
    }

    /** Whether a record was sealed with a key that this node does not have. */
    public boolean lacksKey() {
        return !survey().missingKeys().isEmpty();
    }

    /**
     * The command that stores a user. While the broker group has adopted no key, a node with a key stores an unencrypted record only
     * if the group already has such records. So a new cluster never writes one, and an old cluster stays manageable.
     *
     * @param previousPassword null for a user with one password
     * @throws RefusedException if the record must be sealed and cannot be
     */
    public MetadataCommand.PutSetting store(UserInfo user, @Nullable String previousPassword) {
        String setting = settingOf(String.valueOf(user.username()));
        return new MetadataCommand.PutSetting(
                setting,
                seal(
                        setting,
                        StoredUser.of(user, null)
                                .withPreviousPassword(previousPassword)
                                .json()));
    }

    /** The id of the key that seals new records; null while they are stored unencrypted. */
    public @Nullable String adoptedKey() {
        return settings.get(ADOPTED_KEY);
    }

    /**
     * The text to store for a user's JSON.
     *
     * @throws RefusedException if the record must be sealed and cannot be
     */
    public String seal(String setting, String json) {
        Survey now = survey();
        String keyId = now.adoptedKey();
        if (keyId == null && keys.firstId() != null && now.users() == 0) {
            throw new RefusedException(
                    Cause.NOT_READY,
                    "no user can be stored yet, because the password would not be encrypted: all nodes need the same"
                            + " clusterKeyFile");
        }
        if (keyId != null && !keys.has(keyId)) {
            throw new RefusedException(
                    Cause.NOT_READY,
                    "the broker group encrypts passwords with the cluster key " + keyId
                            + ", which the leader's clusterKeyFile lacks");
        }
        return keyId == null ? json : keys.seal(keyId, setting, json);
    }

    /** The commands that seal up to {@code limit} stale records with the adopted key. Empty if this node lacks that key. */
    public List<GroupCommand> reseal(int limit) {
        Survey now = survey();
        String keyId = now.adoptedKey();
        if (keyId == null || !keys.has(keyId)) {
            return List.of();
        }
        List<GroupCommand> commands = new ArrayList<>();
        for (String setting : now.stale().subList(0, Math.min(limit, now.stale().size()))) {
            String text = settings.get(setting);
            String json = text == null ? null : keys.open(setting, text);
            if (json != null) {
                commands.add(new MetadataCommand.PutSetting(setting, keys.seal(keyId, setting, json)));
            }
        }
        return commands;
    }

    /** The ids of the keys that every member needs: the adopted one, and each one that still seals a record. */
    public Set<String> keysInUse() {
        return Stream.concat(
                        Stream.ofNullable(settings.get(ADOPTED_KEY)),
                        settings.startingWith(PREFIX).values().stream()
                                .flatMap(text -> Stream.ofNullable(KeyRing.keyIdOf(text))))
                .collect(Collectors.toSet());
    }

    public KeyRing keys() {
        return keys;
    }

    Survey survey() {
        Survey known = survey;
        long version = settings.revision();
        if (known.version() != version) {
            known = takeSurvey(version);
            survey = known;
        }
        return known;
    }

    private Survey takeSurvey(long version) {
        String adopted = settings.get(ADOPTED_KEY);
        SortedMap<String, String> records = settings.startingWith(PREFIX);
        List<String> stale = new ArrayList<>();
        Set<String> missing = new TreeSet<>();
        records.forEach((setting, text) -> {
            String keyId = KeyRing.keyIdOf(text);
            if (keyId != null && !keys.has(keyId)) {
                missing.add(keyId);
            } else if (!Objects.equals(keyId, adopted) && keys.open(setting, text) != null) {
                stale.add(setting);
            }
        });
        return new Survey(version, adopted, records.size(), stale, missing);
    }
}
