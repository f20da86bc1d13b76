package io.triadmq.broker.archive.objects;

import io.triadmq.protocol.text.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Supplies the keys of one profile of an AWS credentials file, and notices when the file changes. No error repeats a value from the
 * file. Thread-safe.
 */
final class CredentialsFile implements AwsCredentialsProvider, SdkAutoCloseable {
    private static final int MAX_BYTES = 1 << 20;
    private static final String DEFAULT_PROFILE = "default";
    private static final List<String> KEYS = List.of("aws_access_key_id", "aws_secret_access_key");

    /** With one of these, a profile needs no keys of its own. */
    private static final List<String> OTHER_SOURCES =
            List.of("role_arn", "credential_process", "sso_session", "sso_start_url", "login_session");

    /** An empty line, a comment, a profile or a property. The SDK would log a part of any other line, which may be a secret. */
    private static final Pattern KNOWN_LINE = Pattern.compile("|[#;\\[].*|[\\w.-]+[ \\t]*=.*", Pattern.DOTALL);

    /** The SDK would take quotes and no-break spaces as a part of a key. */
    private static final Pattern DECORATED = Pattern.compile("[\"'\\p{Pi}\\h].*|.*\\h");

    private final Path path;
    private final @Nullable String profile;
    private byte[] content;
    private ProfileCredentialsProvider provider;

    /** @param profile null for the one that AWS_PROFILE names, else for {@code default}, else for the file's only profile */
    CredentialsFile(Path path, @Nullable String profile) throws IOException {
        this.path = path;
        this.profile = profile != null ? profile : profileOfEnvironment();
        this.content = read();
        this.provider = providerOf(content);
    }

    private static @Nullable String profileOfEnvironment() {
        String name = ProfileFileSystemSetting.AWS_PROFILE.getStringValue().orElse("");
        return name.isBlank() || name.equals(DEFAULT_PROFILE) ? null : name;
    }

    private byte[] read() throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            return in.readNBytes(MAX_BYTES);
        } catch (IOException e) {
            throw new IOException("the credentials file " + path + " cannot be read", e);
        }
    }

    @Override
    public synchronized AwsCredentials resolveCredentials() {
        byte[] latest;
        try {
            latest = read();
        } catch (IOException beingReplaced) {
            latest = content;
        }
        if (!Arrays.equals(latest, content)) {
            try {
                ProfileCredentialsProvider changed = providerOf(latest);
                provider.close();
                provider = changed;
                content = latest;
            } catch (IOException e) {
                throw SdkClientException.create(e.getMessage());
            }
        }
        return provider.resolveCredentials();
    }

    private ProfileCredentialsProvider providerOf(byte[] bytes) throws IOException {
        ProfileFile file = parse(bytes);
        return ProfileCredentialsProvider.builder()
                .profileFile(file)
                .profileName(choose(file.profiles()))
                .build();
    }

    private ProfileFile parse(byte[] bytes) throws IOException {
        try {
            // The SDK would append an indented property to the value above it.
            List<String> lines =
                    TextFile.decode(bytes).lines().map(String::strip).toList();
            for (int i = 0; i < lines.size(); i++) {
                if (!KNOWN_LINE.matcher(lines.get(i)).matches()) {
                    throw new IllegalArgumentException("Expected [PROFILE] or NAME = VALUE on line " + (i + 1));
                }
            }
            return ProfileFile.builder()
                    .type(ProfileFile.Type.CREDENTIALS)
                    .content(String.join("\n", lines))
                    .build();
        } catch (IOException e) {
            throw invalid("cannot be read: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            throw invalid("is invalid: " + e.getMessage()
                    + "; write the lines [default], aws_access_key_id = ID and aws_secret_access_key = SECRET");
        }
    }

    private String choose(Map<String, Profile> profiles) throws IOException {
        if (profiles.isEmpty()) {
            throw invalid("has no profile; start it with a line such as [default]");
        }
        String usual = profiles.size() == 1 ? profiles.keySet().iterator().next() : DEFAULT_PROFILE;
        String name = profile == null ? usual : profile;
        Profile chosen = profiles.get(name);
        if (chosen == null) {
            throw invalid("has no profile " + name + "; set the URL's option profile to one of "
                    + String.join(", ", profiles.keySet()));
        }
        Map<String, String> properties = chosen.properties();
        if (OTHER_SOURCES.stream().noneMatch(properties::containsKey)) {
            for (String key : KEYS) {
                if (properties.getOrDefault(key, "").isEmpty()) {
                    throw invalid("has no " + key + " in the profile " + name);
                }
            }
        }
        for (Map.Entry<String, String> property : properties.entrySet()) {
            if (property.getKey().startsWith("aws_")
                    && DECORATED.matcher(property.getValue()).matches()) {
                throw invalid(
                        "has quotes or no-break spaces around the value of " + property.getKey() + "; remove them");
            }
        }
        return name;
    }

    private IOException invalid(String problem) {
        return new IOException("the credentials file " + path + " " + problem);
    }

    @Override
    public synchronized void close() {
        provider.close();
    }
}
