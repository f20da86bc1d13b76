package io.triadmq.broker.archive.objects;

import io.triadmq.broker.archive.objects.S3Errors.Action;
import io.triadmq.protocol.env.Environment;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Keeps objects in a bucket. It needs only plain PUT, GET, HEAD, DELETE and LIST requests, without multipart uploads or
 * conditions, which several compatible stores lack. The SDK retries a failed request 3 times.
 *
 * <p>{@code SeaweedArchiveIT} archives, loses and restores a cluster with SeaweedFS. MinIO's release 2025-01-20 has
 * answered each kind of request once, with a policy that grants the rights in {@link S3Errors}, a private CA,
 * versioning and a KMS key, and without a broker. For other stores, tests check only the addresses of requests, and
 * errors from a mock.
 */
final class S3Store implements ObjectStore {
    /** An upload that is slower than this has hung. Sockets have no timeout for writes. */
    private static final long MIN_BYTES_PER_SECOND = 128 << 10;

    private static final int MAX_RESUMES = 3;
    private static final int RANGE_NOT_SATISFIABLE = 416;

    private final S3Client client;
    private final S3Errors errors;
    private final StoreUrl url;

    private S3Store(S3Client client, S3Errors errors, StoreUrl url) {
        this.client = client;
        this.errors = errors;
        this.url = url;
    }

    static ObjectStore open(StoreUrl url) throws IOException {
        S3Keys keys = new S3Keys(url);
        S3Errors errors = new S3Errors(keys);
        try {
            return new S3Store(S3Clients.builder(url, keys).build(), errors, url);
        } catch (SdkException | IllegalArgumentException | IllegalStateException e) {
            throw errors.ofClient(e);
        }
    }

    private <T> T call(Action action, String key, Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (S3Exception e) {
            boolean mayHideAbsence = action == Action.READ
                    && e.statusCode() == 403
                    && List.of("AccessDenied", "").contains(S3Errors.codeOf(e));
            throw mayHideAbsence && isAbsentFromListing(key)
                    ? new NoSuchFileException(key)
                    : errors.ofAnswer(action, key, e);
        } catch (SdkException | UncheckedIOException | IllegalArgumentException | IllegalStateException e) {
            throw errors.ofClient(e);
        }
    }

    /** A store answers a read of a missing object with 403 unless the user may list the bucket, and a policy may allow that only for a prefix. */
    private boolean isAbsentFromListing(String key) {
        try {
            ListObjectsV2Response page = client.listObjectsV2(
                    list -> list.bucket(url.bucket()).prefix(key).delimiter("/").maxKeys(1));
            // The key itself would sort first. An empty page that is truncated proves nothing.
            return page.contents().isEmpty()
                    ? !Boolean.TRUE.equals(page.isTruncated())
                    : !page.contents().get(0).key().equals(key);
        } catch (SdkException unknown) {
            return false;
        }
    }

    @Override
    public List<Item> list(String directory, String after) throws IOException {
        String prefix = url.prefix() + (directory.isEmpty() ? "" : directory + "/");
        ListObjectsV2Request request = ListObjectsV2Request.builder()
                .bucket(url.bucket())
                .prefix(prefix)
                .delimiter("/")
                .startAfter(after.isEmpty() ? null : prefix + after)
                .build();
        return call(Action.LIST, prefix, () -> {
            List<Item> items = new ArrayList<>();
            for (ListObjectsV2Response page : client.listObjectsV2Paginator(request)) {
                page.commonPrefixes()
                        .forEach(it -> items.add(new Item(
                                it.prefix().substring(prefix.length()).replace("/", ""),
                                /* directory= */ true,
                                0,
                                0,
                                "")));
                page.contents()
                        .forEach(it -> items.add(new Item(
                                it.key().substring(prefix.length()),
                                /* directory= */ false,
                                it.lastModified().toEpochMilli(),
                                Objects.requireNonNullElse(it.size(), 0L),
                                Objects.requireNonNullElse(it.storageClassAsString(), ""))));
            }
            return items.stream()
                    .filter(it -> it.name().compareTo(after) > 0)
                    .sorted(Comparator.comparing(Item::name))
                    .toList();
        });
    }

    /** Asks for an object of Intelligent-Tiering with HEAD. A GET would move the object back to the most expensive tier. */
    @Override
    public boolean isReadable(String directory, Item item) throws IOException {
        if (!StorageClasses.isTiered(item.storageClass())) {
            return ObjectStore.super.isReadable(directory, item);
        }
        long ageMillis = Environment.current().currentTimeMillis() - item.modifiedMillis();
        if (ageMillis < StorageClasses.MIN_AGE_IN_ARCHIVE_TIER.toMillis()) {
            return true;
        }
        String key = url.prefix() + (directory.isEmpty() ? "" : directory + "/") + item.name();
        return !StorageClasses.showArchiveTier(call(
                        Action.READ,
                        key,
                        () -> client.headObject(
                                head -> head.bucket(url.bucket()).key(key)))
                .sdkHttpResponse()
                .headers());
    }

    @Override
    public InputStream get(String name) throws IOException {
        return new Download(url.prefix() + name, 0, "");
    }

    @Override
    public InputStream stream(String name, long offset, int length) throws IOException {
        return new Download(url.prefix() + name, offset, Long.toString(offset + length - 1));
    }

    @Override
    public byte[] get(String name, long offset, int length) throws IOException {
        String key = url.prefix() + name;
        String range = "bytes=" + (offset < 0 ? Long.toString(offset) : offset + "-" + (offset + length - 1));
        try (ResponseInputStream<GetObjectResponse> in = call(Action.READ, key, () -> getRange(key, range))) {
            byte[] bytes = new byte
                    [(int) Math.min(
                            length, Objects.requireNonNullElse(in.response().contentLength(), (long) length))];
            if (in.readNBytes(bytes, 0, bytes.length) < bytes.length) {
                throw new EOFException("the download of " + key + " ended early");
            }
            return bytes;
        } catch (SdkException e) {
            throw new IOException("the download of " + key + " failed: " + e.getMessage(), e);
        }
    }

    /** A range that starts behind the object's end is empty, as in a file. */
    private ResponseInputStream<GetObjectResponse> getRange(String key, @Nullable String range) {
        try {
            return client.getObject(get -> get.bucket(url.bucket()).key(key).range(range));
        } catch (S3Exception e) {
            if (e.statusCode() != RANGE_NOT_SATISFIABLE) {
                throw e;
            }
            return new ResponseInputStream<>(
                    GetObjectResponse.builder().contentLength(0L).build(), InputStream.nullInputStream());
        }
    }

    /** Continues after a broken connection, so that one does not end a restore of hours, or look like a truncated object. */
    private final class Download extends InputStream {
        private final String key;
        private final long first;
        private final String last;
        private final long bytes;
        private ResponseInputStream<GetObjectResponse> in;
        private long position;
        private int resumes;

        /** @param last the offset of the last byte; empty for the end of the object */
        Download(String key, long first, String last) throws IOException {
            this.key = key;
            this.first = first;
            this.last = last;
            this.in = request();
            this.bytes = Objects.requireNonNullElse(in.response().contentLength(), 0L);
        }

        private ResponseInputStream<GetObjectResponse> request() throws IOException {
            long from = first + position;
            String range = from == 0 && last.isEmpty() ? null : "bytes=" + from + "-" + last;
            return call(Action.READ, key, () -> getRange(key, range));
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            while (true) {
                try {
                    int count = in.read(target, offset, length);
                    if (count < 0 && position < bytes) {
                        throw new EOFException("it ended after " + position + " of " + bytes + " bytes");
                    }
                    position += Math.max(0, count);
                    return count;
                } catch (IOException | SdkException e) {
                    in.abort();
                    if (++resumes > MAX_RESUMES) {
                        throw new IOException("the download of " + key + " failed: " + e.getMessage(), e);
                    }
                    in = request();
                }
            }
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }

    @Override
    public void put(String name, Path file) throws IOException {
        String md5 = md5(file);
        Duration timeout = S3Clients.TIMEOUT.plusSeconds(Files.size(file) / MIN_BYTES_PER_SECOND);
        call(
                Action.WRITE,
                name,
                () -> client.putObject(
                        put -> put.bucket(url.bucket())
                                .key(url.prefix() + name)
                                .contentMD5(md5)
                                .serverSideEncryption(url.options().get("sse"))
                                .ssekmsKeyId(url.options().get("kmsKey"))
                                .overrideConfiguration(limits -> limits.apiCallAttemptTimeout(timeout)),
                        RequestBody.fromFile(file)));
    }

    @Override
    public void copyFrom(ObjectStore source, String name) throws IOException {
        StoreUrl from = ((S3Store) source).url;
        call(
                Action.WRITE,
                name,
                () -> client.copyObject(copy -> copy.sourceBucket(from.bucket())
                        .sourceKey(from.prefix() + name)
                        .destinationBucket(url.bucket())
                        .destinationKey(url.prefix() + name)
                        .serverSideEncryption(url.options().get("sse"))
                        .ssekmsKeyId(url.options().get("kmsKey"))));
    }

    /** The server checks it. A bucket with Object Lock refuses an upload without it. */
    private static String md5(Path file) throws IOException {
        try (DigestInputStream in =
                new DigestInputStream(Files.newInputStream(file), MessageDigest.getInstance("MD5"))) {
            in.transferTo(OutputStream.nullOutputStream());
            return Base64.getEncoder().encodeToString(in.getMessageDigest().digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IOException("this JVM has no MD5", e);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        call(
                Action.DELETE,
                name,
                () -> client.deleteObject(delete -> delete.bucket(url.bucket()).key(url.prefix() + name)));
    }

    @Override
    public ObjectStore child(String name) {
        return new S3Store(client, errors, new StoreUrl(null, url.bucket(), url.prefix() + name + "/", url.options()));
    }

    @Override
    public @Nullable Path localDirectory() {
        return null;
    }

    @Override
    public void close() {
        client.close();
    }

    @Override
    public String toString() {
        return url.toString();
    }
}
