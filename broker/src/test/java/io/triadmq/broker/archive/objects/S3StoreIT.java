package io.triadmq.broker.archive.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The real SDK against a server on loopback that gives the answers of the different stores. */
@Tag("system")
final class S3StoreIT {
    private static final String KEY_ID = "AKIAOFTHETEST";
    private static final String SECRET = "secret/of+the-test";
    private static final InetSocketAddress LOOPBACK = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    @TempDir
    Path directory;

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<ObjectStore> stores = new ArrayList<>();
    private HttpServer server;

    @AfterEach
    void stop() {
        stores.forEach(ObjectStore::close);
        server.stop(0);
    }

    private ObjectStore storeThat(HttpHandler answers) throws IOException {
        serve(HttpServer.create(LOOPBACK, 0), answers);
        return open("http", "");
    }

    private void serve(HttpServer created, HttpHandler answers) {
        server = created;
        server.createContext("/", exchange -> {
            try (exchange) {
                requests.add(exchange.getRequestMethod() + " "
                        + exchange.getRequestURI().getPath());
                exchange.getRequestBody().readAllBytes();
                exchange.getResponseHeaders().set("Connection", "close");
                answers.handle(exchange);
            }
        });
        server.start();
    }

    private ObjectStore open(String scheme, String options) throws IOException {
        Path keys = Files.write(
                directory.resolve("keys"),
                List.of("[default]", "aws_access_key_id=" + KEY_ID, "aws_secret_access_key=" + SECRET));
        ObjectStore store = StoreUrl.ofBucket("s3://bucket/prod?region=us-east-1&endpoint=" + scheme + "://127.0.0.1:"
                        + server.getAddress().getPort() + "&credentials=" + keys + options)
                .open();
        stores.add(store);
        return store;
    }

    private static void send(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    private static void refuse(HttpExchange exchange, int status, String code, String text) throws IOException {
        send(exchange, status, "<Error><Code>" + code + "</Code><Message>" + text + "</Message></Error>");
    }

    private static void list(HttpExchange exchange, String... objects) throws IOException {
        send(exchange, 200, "<ListBucketResult>" + String.join("", objects) + "</ListBucketResult>");
    }

    private static String object(String name, String storageClass, Instant modified) {
        return "<Contents><Key>prod/log/%s</Key><LastModified>%s</LastModified><Size>7</Size><StorageClass>%s</StorageClass></Contents>"
                .formatted(name, modified, storageClass);
    }

    private static boolean isListing(HttpExchange exchange) {
        return String.valueOf(exchange.getRequestURI().getQuery()).contains("list-type");
    }

    private static String assertFails(Executable request, String... parts) {
        IOException failure = assertThrows(IOException.class, request);
        assertEquals(IOException.class, failure.getClass());
        for (String part : parts) {
            assertTrue(failure.getMessage().contains(part), failure.getMessage());
        }
        return failure.getMessage();
    }

    @ParameterizedTest
    @CsvSource({
        "403, SecondLevelDomainForbidden, Please use virtual hosted style to access., pathStyle=false",
        "403, PathStyleDomainForbidden, Use the virtual-styled domain., pathStyle=false",
        "400, PublicEndpointForbidden, The public endpoint is not allowed., oss-REGION-internal",
        "301, PermanentRedirect, Use the specified endpoint., region=eu-west-1",
        "400, AuthorizationHeaderMalformed, The region is wrong., region=eu-west-1",
        "403, AccessDenied, Access Denied, s3:ListBucket",
        "403, AccessDenied, not authorized to perform: kms:Decrypt, kms:GenerateDataKey",
        "404, kms:KeyNotFound, No such KMS key., the KMS key exists",
        "403, InvalidAccessKeyId, No such key., check the access key",
        "404, NoSuchBucket, No such bucket., create the bucket",
        "404, NoSuchKey, No such object., without the bucket"
    })
    void refusal_hasTheServersCodeAndText_andTheRemedy(int status, String code, String text, String remedy)
            throws IOException {
        ObjectStore store = storeThat(exchange -> {
            exchange.getResponseHeaders().set("x-amz-bucket-region", "eu-west-1");
            refuse(exchange, status, code, text);
        });
        assertFails(() -> store.list("log", ""), "status " + status + " " + code, text, remedy);
    }

    @ParameterizedTest
    @CsvSource({"100", "3000000"})
    void refusedUpload_hasTheServersText(int bytes) throws IOException {
        ObjectStore store = storeThat(exchange -> refuse(exchange, 403, "AccessDenied", "The policy says no."));
        Path file = Files.write(directory.resolve("file"), new byte[bytes]);
        assertFails(() -> store.put("log/a", file), "The policy says no.", "s3:PutObject");
    }

    @Test
    void serverThatRepeatsTheKeys_doesNotGetThemIntoTheError() throws IOException {
        ObjectStore store = storeThat(exchange -> refuse(
                exchange,
                403,
                "SignatureDoesNotMatch",
                "Wrong:\n" + SECRET + " " + exchange.getRequestHeaders().getFirst("Authorization")));
        String error = assertFails(() -> store.get("log/a"), "Wrong: ");
        assertFalse(error.contains(SECRET) || error.contains(KEY_ID) || error.matches(".*[0-9a-f]{32}.*"), error);
    }

    @Test
    void deniedRead_isAMissingObject_onlyIfAListingLacksIt() throws IOException {
        ObjectStore store = storeThat(exchange -> {
            if (isListing(exchange) && exchange.getRequestURI().getQuery().contains("prod/log/")) {
                list(exchange, object("ab", "STANDARD", Instant.EPOCH));
            } else {
                refuse(exchange, 403, "AccessDenied", "Access Denied");
            }
        });
        assertThrows(NoSuchFileException.class, () -> store.get("log/a"));
        assertThrows(NoSuchFileException.class, () -> store.get("log/a", 0, 1));
        assertFails(() -> store.get("log/ab"), "s3:GetObject");
        assertFails(() -> store.get("unlisted/a"), "s3:GetObject", "s3:ListBucket");
    }

    @Test
    void storageClasses_costARequestOnlyWhereTheListingCannotTell() throws IOException {
        ObjectStore store = storeThat(exchange -> {
            String path = exchange.getRequestURI().getPath();
            if (isListing(exchange)) {
                list(
                        exchange,
                        object("a-infrequent", "STANDARD_IA", Instant.EPOCH),
                        object("b-instant", "GLACIER_IR", Instant.EPOCH),
                        object("c-cold", "GLACIER", Instant.EPOCH),
                        object("d-restored", "DEEP_ARCHIVE", Instant.EPOCH),
                        object("e-young", "INTELLIGENT_TIERING", Instant.now()),
                        object("f-cold", "INTELLIGENT_TIERING", Instant.EPOCH),
                        object("g-old", "INTELLIGENT_TIERING", Instant.EPOCH));
            } else if (exchange.getRequestMethod().equals("HEAD")) {
                if (path.endsWith("cold")) {
                    exchange.getResponseHeaders().set("x-amz-archive-status", "DEEP_ARCHIVE_ACCESS");
                }
                exchange.sendResponseHeaders(200, -1);
            } else if (path.endsWith("cold")) {
                refuse(exchange, 403, "InvalidObjectState", "Not valid for the storage class");
            } else {
                send(exchange, 206, "x");
            }
        });
        List<String> cold = new ArrayList<>();
        for (ObjectStore.Item item : store.list("log", "")) {
            assertEquals(7, item.bytes());
            if (!store.isReadable("log", item)) {
                cold.add(item.name());
            }
        }
        assertEquals(List.of("c-cold", "f-cold"), cold);
        assertEquals(
                List.of(
                        "GET /bucket/prod/log/c-cold",
                        "GET /bucket/prod/log/d-restored",
                        "HEAD /bucket/prod/log/f-cold",
                        "HEAD /bucket/prod/log/g-old"),
                requests.subList(1, requests.size()));
        assertTrue(assertThrows(ColdObjectException.class, () -> store.get("log/c-cold"))
                .getMessage()
                .contains("Not valid for the storage class"));
    }

    @Test
    void rangeOfAnEmptyObject_isEmpty() throws IOException {
        ObjectStore store = storeThat(exchange -> refuse(exchange, 416, "InvalidRange", "Not satisfiable"));
        assertEquals(0, store.get("log/a", -8, 8).length);
    }

    @Test
    void streamedRange_continuesAfterABrokenConnection() throws IOException {
        byte[] object = new byte[50_000];
        new Random(1).nextBytes(object);
        ObjectStore store = storeThat(exchange -> {
            String[] range = exchange.getRequestHeaders().getFirst("Range").split("[=-]", -1);
            int from = Integer.parseInt(range[1]);
            int length = Integer.parseInt(range[2]) + 1 - from;
            exchange.sendResponseHeaders(206, length);
            exchange.getResponseBody().write(object, from, requests.size() == 1 ? length / 2 : length);
            exchange.getResponseBody().flush();
            if (requests.size() == 1) {
                throw new IOException("the connection breaks");
            }
        });
        try (InputStream in = store.stream("log/a", 1_000, 40_000)) {
            assertArrayEquals(Arrays.copyOfRange(object, 1_000, 41_000), in.readAllBytes());
        }
    }

    @Test
    void privateAuthority_isTrustedWithTheOptionCa_whichTheErrorNames() throws Exception {
        Path keys = directory.resolve("server.p12");
        List<String> keytool = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", keys.toString()));
        keytool.addAll(List.of(
                "-genkeypair -alias s3 -keyalg EC -dname CN=s3 -ext san=ip:127.0.0.1 -storepass password".split(" ")));
        assertEquals(0, new ProcessBuilder(keytool).start().waitFor());
        KeyStore identity = KeyStore.getInstance(keys.toFile(), "password".toCharArray());
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(identity, "password".toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(factory.getKeyManagers(), null, null);
        HttpsServer https = HttpsServer.create(LOOPBACK, 0);
        https.setHttpsConfigurator(new HttpsConfigurator(context));
        serve(https, S3StoreIT::list);
        Path ca = Files.write(
                directory.resolve("ca.crt"), identity.getCertificate("s3").getEncoded());

        assertFails(() -> open("https", "").list("log", ""), "certificate", "option ca");
        assertEquals(List.of(), open("https", "&ca=" + ca).list("log", ""));
        assertFails(() -> open("https", "&ca=" + ca + "x"), ca + "x");
    }
}
