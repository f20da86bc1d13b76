package io.triadmq.protocol.tls;

import io.triadmq.protocol.text.PropertiesText;
import io.triadmq.protocol.text.internal.EmptySetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Collects the TLS settings of a process and reads them as types. A node's own file wins over {@code tls.config.file},
 * which wins over system properties. A bad value ends in an {@link IllegalArgumentException} that names its key.
 */
final class TlsValues {
    /** The name of {@code tls.server.mode} in RocketMQ's TLS guide. Its other old option ends in {@code config.file}. */
    private static final String OLD_PREFIX = "org.apache.rocketmq.remoting.ssl.";

    private static final Map<TlsKey, String> DEMANDS = Map.of(TlsKey.SERVER_MODE, "enforcing", TlsKey.ENABLE, "true");

    private record Value(String text, String origin) {}

    /** Settings that count only if the same value is in force. */
    private final Map<TlsKey, Value> outranked = new EnumMap<>(TlsKey.class);

    private @Nullable String unknownCheck;

    private final Map<TlsKey, Value> values = new EnumMap<>(TlsKey.class);

    /** Where a key was left empty, unless a source that wins has a value. */
    private final Map<TlsKey, String> emptyKeys = new EnumMap<>(TlsKey.class);

    private TlsValues() {}

    static TlsValues collect(Map<TlsKey, String> own, String ownOrigin, Properties system, Consumer<String> warnings) {
        TlsValues all = new TlsValues();
        all.put(TlsKey.SERVER_MODE, system.getProperty(OLD_PREFIX + "mode", ""), "-D" + OLD_PREFIX + "mode");
        all.put(
                TlsKey.CONFIG_FILE,
                system.getProperty(OLD_PREFIX + "config.file", ""),
                "-D" + OLD_PREFIX + "config.file");
        all.outranked.putAll(all.values);
        for (TlsKey key : TlsKey.values()) {
            String text = system.getProperty(key.key());
            if (text != null) {
                all.putWritten(key, text, "the system properties");
            }
        }
        all.put(TlsKey.CONFIG_FILE, own.getOrDefault(TlsKey.CONFIG_FILE, ""), ownOrigin);
        Path named = all.path(TlsKey.CONFIG_FILE);
        Path usual = Path.of(TlsKey.CONFIG_FILE.serverDefault());
        if (named != null && !named.equals(usual)) {
            all.read(named, warnings);
        } else if ((named != null || own.getOrDefault(TlsKey.SERVER_CERT, "").isBlank()) && Files.isReadable(usual)) {
            // A file that RocketMQ left behind must not turn off the checks of a server with TLS settings of its own.
            all.read(usual, warnings);
        }
        own.forEach((key, text) -> all.putWritten(key, text, ownOrigin));
        return all;
    }

    private void putWritten(TlsKey key, String text, String origin) {
        put(key, text, origin);
        // An empty password is the usual way to say that a private key is not encrypted.
        if (text.isBlank() && key != TlsKey.SERVER_KEY_PASSWORD && key != TlsKey.CLIENT_KEY_PASSWORD) {
            emptyKeys.put(key, origin);
        } else {
            emptyKeys.remove(key);
        }
    }

    void reportEmptyKeys(Map<String, String> inForce, Consumer<String> lines) {
        emptyKeys.forEach((key, origin) -> lines.accept(
                "key '" + key.key() + "' in " + origin + " " + EmptySetting.explain(inForce.get(key.key()))));
    }

    private void put(TlsKey key, String text, String origin) {
        if (!text.isBlank()) {
            values.put(key, new Value(text.strip(), origin));
        }
    }

    private void read(Path file, Consumer<String> warnings) {
        try {
            readEntries(file, PropertiesText.effective(PropertiesText.read(file), warnings), warnings);
        } catch (IOException | IllegalArgumentException e) {
            String reason = e instanceof NoSuchFileException ? "it does not exist" : e.getMessage();
            throw new IllegalArgumentException("cannot read tls.config.file " + file + ": " + reason, e);
        }
    }

    private void readEntries(Path file, Map<String, PropertiesText.Entry> entries, Consumer<String> warnings) {
        for (PropertiesText.Entry entry : entries.values()) {
            TlsKey key = TlsKey.find(String.valueOf(entry.key()));
            if (key == null) {
                if (String.valueOf(entry.key()).matches("(?i).*(auth|trust|verif|cipher|protocol).*")) {
                    unknownCheck = "unknown key '" + entry.key() + "' in " + file;
                }
                warnings.accept("unknown key '" + entry.key() + "' in " + file + " is ignored");
            } else if (key == TlsKey.ENABLE || key == TlsKey.SERVER_MODE || key == TlsKey.CONFIG_FILE) {
                outranked.put(key, new Value(key.valueIn(entry), file.toString()));
                warnings.accept("key '" + key.key() + "' in " + file + " is ignored, as in RocketMQ; set it as a system"
                        + " property or in the server's own file");
            } else {
                putWritten(key, key.valueIn(entry), file.toString());
            }
        }
    }

    /** Refuses a server's settings if one of them asks for encryption or for a check in vain. */
    void requireObeyed(boolean testMode) {
        outranked.forEach((key, value) -> {
            if (value.text().equalsIgnoreCase(DEMANDS.get(key)) && !value.text().equalsIgnoreCase(text(key))) {
                throw new IllegalArgumentException(
                        "key '" + key.key() + "' in " + value.origin() + " is " + value.text()
                                + ", which would not be in force; set it in the server's own file, or remove it");
            }
        });
        if (unknownCheck != null) {
            throw new IllegalArgumentException(unknownCheck + " seems to ask for a check; correct it or remove it");
        }
        for (TlsKey key : List.of(
                TlsKey.SERVER_CLIENT_AUTH,
                TlsKey.SERVER_VERIFY_CLIENT,
                TlsKey.CLIENT_VERIFY_SERVER,
                TlsKey.CLIENT_VERIFY_HOST_NAME)) {
            if (testMode && String.valueOf(text(key)).matches("(?i)true|require")) {
                throw new IllegalArgumentException(name(key) + " asks for a check that " + name(TlsKey.TEST_MODE)
                        + " turns off; set test mode to false");
            }
        }
    }

    TlsPolicy policy() {
        List<String> protocols = names(TlsKey.PROTOCOLS, () -> ServerEngines.PROTOCOLS, "TLSv1.3 or TLSv1.2");
        return new TlsPolicy(
                protocols.isEmpty() ? ServerEngines.PROTOCOLS : protocols,
                names(
                        TlsKey.CIPHERS,
                        () -> List.of(((SSLSocketFactory) SSLSocketFactory.getDefault()).getSupportedCipherSuites()),
                        "standard names such as TLS_AES_256_GCM_SHA384"));
    }

    /** Leaves out the names that are not possible, which only narrows the choice. Empty if the key is not set. */
    private List<String> names(TlsKey key, Supplier<List<String>> possible, String expected) {
        String text = text(key);
        List<String> names = text == null
                ? List.of()
                : Stream.of(text.split("[\\s,;:]+"))
                        .filter(possible.get()::contains)
                        .toList();
        if (text != null && names.isEmpty()) {
            throw wrong(key, expected);
        }
        return names;
    }

    Set<TlsKey> unsetKeys() {
        Set<TlsKey> unset = EnumSet.allOf(TlsKey.class);
        unset.removeAll(values.keySet());
        return unset;
    }

    boolean has(TlsKey key) {
        return values.containsKey(key);
    }

    @Nullable
    String text(TlsKey key) {
        Value value = values.get(key);
        return value == null ? null : value.text();
    }

    @Nullable
    Path path(TlsKey key) {
        String text = text(key);
        try {
            return text == null ? null : Path.of(text);
        } catch (InvalidPathException e) {
            throw wrong(key, "the path of a file");
        }
    }

    boolean flag(TlsKey key, boolean otherwise) {
        String text = text(key);
        if (text != null && !text.matches("(?i)true|false|no|off|0")) {
            throw wrong(key, "true or false");
        }
        return text == null ? otherwise : text.equalsIgnoreCase("true");
    }

    <E extends Enum<E>> E choice(TlsKey key, E otherwise) {
        String text = text(key);
        List<E> choices = Arrays.asList(otherwise.getDeclaringClass().getEnumConstants());
        return text == null
                ? otherwise
                : choices.stream()
                        .filter(choice -> choice.name().equalsIgnoreCase(text))
                        .findFirst()
                        .orElseThrow(
                                () -> wrong(key, "one of " + choices.toString().toLowerCase(Locale.ROOT)));
    }

    /** The files of one side. */
    TlsFiles files(TlsKey certificate, TlsKey key, TlsKey password, TlsKey trusted) {
        if (has(key) && !has(certificate)) {
            throw new IllegalArgumentException(name(key) + " is set, but " + certificate.key() + " is not");
        }
        return new TlsFiles(path(certificate), path(key), text(password), path(trusted));
    }

    /** {@code key 'NAME' in ORIGIN}. */
    String name(TlsKey key) {
        Value value = values.get(key);
        return "key '" + key.key() + "'" + (value == null ? "" : " in " + value.origin());
    }

    private IllegalArgumentException wrong(TlsKey key, String expected) {
        return new IllegalArgumentException(name(key) + " is '" + text(key) + "', expected " + expected);
    }
}
