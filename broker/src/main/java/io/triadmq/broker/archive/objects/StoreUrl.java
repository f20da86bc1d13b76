package io.triadmq.broker.archive.objects;

import io.triadmq.protocol.env.Environment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Names an {@link ObjectStore}: a directory, or {@code s3://BUCKET/PREFIX?OPTION=VALUE&...}. It never holds a secret.
 *
 * <p>A directory for {@code archiveUrl} needs an absolute path. A URL with a password is refused. The options of a
 * bucket are:
 *
 * <ul>
 *   <li>{@code region} defaults to {@code AWS_REGION}, and then to {@code us-east-1} with an endpoint, or to the AWS
 *       profile's or the instance's region without one.
 *   <li>{@code pathStyle} defaults to true with an endpoint, except for the regional endpoints of Aliyun OSS and
 *       Tencent COS, which refuse path-style requests. Any other host name of theirs needs {@code pathStyle=false}.
 *   <li>{@code sse} is {@code AES256} or {@code aws:kms}, and defaults to the bucket's setting.
 *   <li>{@code credentials} is the absolute path of an AWS credentials file in UTF-8, which a node reads again when it
 *       changes.
 *   <li>{@code profile} defaults to {@code AWS_PROFILE}, then {@code default}, then the file's only profile.
 *   <li>{@code ca} replaces the JVM's CAs. A change of that file needs a restart.
 * </ul>
 *
 * <p>Verifying and restoring need only {@code s3:ListBucket}, {@code s3:GetObject} and, with a KMS key,
 * {@code kms:Decrypt}. A key of another account must allow that in its own policy too. A restored cluster writes to a
 * new prefix and may still read the old one, so its policy must allow both.
 *
 * <p>Other stores than Amazon's differ in these points:
 *
 * <ul>
 *   <li>Aliyun OSS takes a RAM user's AccessKey pair, and an endpoint without the bucket's name. The internal endpoint
 *       serves hosts in the bucket's region. OSS refuses the public one with {@code PublicEndpointForbidden} for
 *       accounts that began to use it in March 2025 or later.
 *   <li>A bucket of Tencent COS ends with the APPID, and takes the SecretId and SecretKey.
 *   <li>MinIO takes Amazon's policy through {@code mc admin policy create} and {@code attach}, and needs {@code region}
 *       if the server has one other than {@code us-east-1}.
 *   <li>In Ceph, the bucket's owner needs no policy; for another user, Amazon's policy becomes the bucket's, with that
 *       user as the {@code Principal} of each statement. Its path style needs neither {@code rgw_dns_name} nor a
 *       wildcard certificate.
 *   <li>In SeaweedFS, the brokers' identity needs the actions {@code Read}, {@code List} and {@code Write}.
 * </ul>
 *
 * @param directory null for a bucket
 * @param prefix empty, or ends with a slash
 */
public record StoreUrl(@Nullable Path directory, String bucket, String prefix, Map<String, String> options) {
    private static final Pattern S3 = Pattern.compile("s3://([\\w.-]{1,255})(?:/([\\w./=+-]{0,500}))?(?:\\?(\\S*))?");

    private record Option(String pattern, String expected) {}

    private static final Map<String, Option> OPTIONS = new TreeMap<>(Map.of(
            "endpoint", new Option("https?://([\\w.-]+|\\[[\\p{XDigit}:]+])(:\\d{1,5})?/?", "http(s)://HOST[:PORT]"),
            "region", new Option("[\\w-]+", "a name such as eu-west-1"),
            "pathStyle", new Option("true|false", "true or false"),
            "sse", new Option("AES256|aws:kms", "AES256 or aws:kms"),
            "kmsKey", new Option("[\\w:/.-]+", "a key's id, ARN or alias"),
            "credentials", new Option("/.+", "the absolute path of an AWS credentials file"),
            "profile", new Option("[\\w/.%@:+-]+", "the name of a profile in the credentials file"),
            "ca", new Option("/.+", "the absolute path of a PEM file with the certificate of the store's authority")));

    public static StoreUrl of(Path directory) {
        return new StoreUrl(directory, "", "", Map.of());
    }

    public static StoreUrl parse(String text) {
        return isBucket(text) ? ofBucket(text) : of(Path.of(text).normalize());
    }

    public static boolean isBucket(String text) {
        return text.startsWith("s3://");
    }

    /** @throws IllegalArgumentException the message does not repeat the text, in which a user may have put a secret */
    public static StoreUrl ofBucket(String text) {
        Matcher url = S3.matcher(text);
        // The prefix must have no "." or ".." part, no leading slash and no double slash.
        if (!url.matches() || String.valueOf(url.group(2)).matches("(.*/)?\\.{1,2}(/.*)?|/.*|.*//.*")) {
            throw new IllegalArgumentException("an S3 URL has the form s3://BUCKET/PREFIX?OPTION=VALUE&OPTION=VALUE,"
                    + " and takes its keys from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
        }
        Map<String, String> options = new TreeMap<>();
        for (String pair : url.group(3) == null ? new String[0] : url.group(3).split("&", -1)) {
            String[] parts = pair.split("=", 2);
            Option option = OPTIONS.get(parts[0]);
            if (option == null) {
                throw new IllegalArgumentException(
                        "an S3 URL takes only the options " + String.join(", ", OPTIONS.keySet()));
            }
            if (parts.length < 2 || !parts[1].matches(option.pattern()) || options.put(parts[0], parts[1]) != null) {
                throw new IllegalArgumentException(
                        "the S3 option " + parts[0] + " takes one value: " + option.expected());
            }
        }
        if (options.containsKey("kmsKey") && !"aws:kms".equals(options.get("sse"))) {
            throw new IllegalArgumentException("the S3 option kmsKey needs sse=aws:kms");
        }
        if (options.containsKey("profile") && !options.containsKey("credentials")) {
            throw new IllegalArgumentException(
                    "the S3 option profile needs the option credentials; without a file, set AWS_PROFILE");
        }
        String prefix = url.group(2) == null ? "" : url.group(2);
        return new StoreUrl(
                null, url.group(1), prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/", options);
    }

    /** Creates nothing. */
    public ObjectStore open() throws IOException {
        if (directory != null) {
            return new DirectoryStore(directory);
        }
        return Environment.current() instanceof ObjectStore.Buckets simulated
                ? simulated.open(this)
                : S3Store.open(this);
    }

    /** The whole URL of a store that {@link #open} has returned, or of one of its children. */
    public String textOf(ObjectStore store) {
        Path local = store.localDirectory();
        return local != null
                ? local.toAbsolutePath().toString()
                : store
                        + options.entrySet().stream()
                                .map(Object::toString)
                                .collect(Collectors.joining("&", options.isEmpty() ? "" : "?", ""));
    }

    /** Without the options. */
    @Override
    public String toString() {
        return directory == null ? ("s3://" + bucket + "/" + prefix).replaceFirst("/$", "") : directory.toString();
    }
}
