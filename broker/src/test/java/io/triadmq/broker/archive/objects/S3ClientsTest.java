package io.triadmq.broker.archive.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.services.s3.S3Client;

/** Checks the requests that the SDK builds. The HTTP client is a fake, so none of them is sent. */
final class S3ClientsTest {
    private static final class Unsent implements SdkHttpClient {
        @Override
        public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
            throw new UnsupportedOperationException(
                    request.httpRequest().getUri().toString());
        }

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @CsvSource({
        "'', https://backups.s3.eu-west-1.amazonaws.com/a",
        "&endpoint=https://oss-cn-hangzhou.aliyuncs.com, https://backups.oss-cn-hangzhou.aliyuncs.com/a",
        "&endpoint=https://s3.oss-cn-hangzhou-internal.aliyuncs.com/, https://backups.s3.oss-cn-hangzhou-internal.aliyuncs.com/a",
        "&endpoint=https://cos.ap-beijing.myqcloud.com, https://backups.cos.ap-beijing.myqcloud.com/a",
        "&endpoint=https://cos.ap-beijing.myqcloud.com&pathStyle=true, https://cos.ap-beijing.myqcloud.com/backups/a",
        "&endpoint=https://minio.example:9000, https://minio.example:9000/backups/a",
        "&endpoint=https://ceph.example&pathStyle=false, https://backups.ceph.example/a"
    })
    void bucket_isAddressedAsItsStoreDemands(String options, String expected, @TempDir Path directory)
            throws IOException {
        Path keys =
                Files.writeString(directory.resolve("keys"), "[default]\naws_access_key_id=a\naws_secret_access_key=b");
        StoreUrl url = StoreUrl.ofBucket("s3://backups?region=eu-west-1&credentials=" + keys + options);
        try (S3Client client = S3Clients.builder(url, new S3Keys(url))
                .httpClientBuilder(defaults -> new Unsent())
                .build()) {
            Exception unsent = assertThrows(
                    UnsupportedOperationException.class,
                    () -> client.getObject(get -> get.bucket(url.bucket()).key("a")));
            assertEquals(expected, unsent.getMessage());
        }
    }
}
