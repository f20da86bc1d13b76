package io.triadmq.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.SendInterceptor;
import io.triadmq.client.internal.intercept.SendInterceptors;
import io.triadmq.database.DatabaseServer.Kind;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles every Java block of the READMEs and the docs. A block with a class must have its own imports. A block that
 * starts with an annotation is compiled as methods of a Spring bean. Any other block is compiled as the body of a method. Both
 * kinds of fragment extend {@link SnippetContext}, and have the client's packages imported.
 */
final class DocSnippetsTest {
    private static final Path ROOT = Path.of("..");

    private static final String FRAGMENT_IMPORTS = Stream.of(
                    "java.nio.file",
                    "java.time",
                    "java.util",
                    "java.util.concurrent",
                    "io.triadmq.client",
                    "io.triadmq.client.admin",
                    "io.triadmq.client.consume",
                    "io.triadmq.client.consume.dedup",
                    "io.triadmq.client.jdbc",
                    "io.triadmq.client.micrometer",
                    "io.triadmq.client.opentelemetry",
                    "io.triadmq.client.produce",
                    "io.triadmq.client.trace",
                    "io.triadmq.testkit")
            .map(name -> "import " + name + ".*; ")
            .collect(Collectors.joining());

    /** This is text and not a class, because a build that skips the tests compiles them without the starter. */
    private static final String SPRING_BEAN = """
            import com.fasterxml.jackson.databind.ObjectMapper;
            import io.triadmq.spring.*;
            import io.triadmq.spring.json.JsonConverter;
            import java.net.ConnectException;
            import org.springframework.beans.factory.support.StaticListableBeanFactory;
            import org.springframework.context.annotation.Bean;
            import org.springframework.context.event.EventListener;
            import org.springframework.dao.DuplicateKeyException;
            import org.springframework.jdbc.core.JdbcTemplate;
            import org.springframework.messaging.handler.annotation.Header;
            import org.springframework.test.context.DynamicPropertyRegistrar;
            import org.springframework.transaction.annotation.Transactional;
            import org.springframework.util.backoff.*;
            abstract class Fragment extends io.triadmq.examples.SnippetContext {
                JdbcTemplate database;
                TriadTemplate triad;
            """.replace('\n', ' ');

    @TempDir
    Path directory;

    @Test
    void everyJavaBlock_compiles() throws IOException {
        List<JavaBlock> blocks = new ArrayList<>();
        try (Stream<Path> top = Files.list(ROOT);
                Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            for (Path page : Stream.concat(Stream.concat(top, docs), Stream.of(Path.of("README.md")))
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList()) {
                blocks.addAll(JavaBlock.allOf(page));
            }
        }

        // A translation repeats the blocks of its original, and a class that names its package can exist only once.
        blocks.removeIf(block -> block.page().startsWith(ROOT.resolve("docs/zh-CN")) && block.hasPackage());
        // These are parts of the broker's classes, not of an application.
        blocks.removeIf(block -> block.page().endsWith("CONTRIBUTING.md"));
        for (String page : List.of(
                "README.md", "docs/develop/java-client.md", "docs/develop/spring.md", "docs/develop/testkit.md")) {
            assertTrue(
                    blocks.stream().anyMatch(block -> block.page().equals(ROOT.resolve(page))),
                    "found no Java block in " + page);
        }
        assertEquals("", String.join("\n", errors(blocks)));
    }

    @Test
    void brokenBlocks_areReportedWithTheirLines() throws IOException {
        Path page = Files.writeString(directory.resolve("page.md"), """
                ```java
                producer.send(first);
                producer.publish(first);
                ```
                - In a list, and without the import:
                  ```java
                  public final class Whole { Producer producer; }
                  ```
                ```java
                @TriadListener(topic = "Orders", group = "shipping")
                public void ship(Order order) {
                    triad.publish("Parcels", order);
                }
                ```
                """);

        assertEquals(
                List.of(page + ":12", page + ":3", page + ":7"),
                errors(JavaBlock.allOf(page)).stream()
                        .map(error -> error.substring(0, error.indexOf(": ")))
                        .sorted()
                        .toList());
    }

    @Test
    void sendInterceptorOfTheManual_worksWithAndWithoutATenant() throws Exception {
        List<JavaBlock> blocks = JavaBlock.allOf(ROOT.resolve("docs/develop/spring.md")).stream()
                .filter(block -> block.code().contains("tenantHeader()"))
                .toList();
        assertEquals(List.of(), errors(blocks));
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            Method bean = loader.loadClass("block0.Fragment").getDeclaredMethod("tenantHeader");
            bean.setAccessible(true);
            List<SendInterceptor> interceptors = List.of((SendInterceptor) bean.invoke(null));
            Message message = new Message("Orders", new byte[1]);

            assertNull(
                    SendInterceptors.apply(interceptors, message).properties().get("tenant"));
            SnippetContext.TENANT.set("a");
            assertEquals(
                    "a",
                    SendInterceptors.apply(interceptors, message).properties().get("tenant"));
        } finally {
            SnippetContext.TENANT.remove();
        }
    }

    private List<String> errors(List<JavaBlock> blocks) {
        List<Source> sources = new ArrayList<>();
        blocks.forEach(block -> sources.add(new Source(block, "block" + sources.size())));
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        List<String> options =
                List.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", directory.toString());
        ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, diagnostics, options, null, sources)
                .call();
        return diagnostics.getDiagnostics().stream()
                .filter(diagnostic -> diagnostic.getKind() == Diagnostic.Kind.ERROR)
                .map(error -> location(error) + ": " + error.getMessage(Locale.ROOT))
                .toList();
    }

    private static String location(Diagnostic<? extends JavaFileObject> error) {
        return error.getSource() instanceof Source source
                ? source.block.page() + ":" + (source.block.line() + error.getLineNumber())
                : "javac";
    }

    /** A block that names no package gets its own, because pages repeat class names. Additions stay on its first line. */
    private static final class Source extends SimpleJavaFileObject {
        private final JavaBlock block;
        private final String packageName;

        Source(JavaBlock block, String packageName) {
            super(
                    URI.create("block:/" + packageName + "/" + block.className().orElse("Fragment") + ".java"),
                    Kind.SOURCE);
            this.block = block;
            this.packageName = packageName;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return block.hasPackage() ? block.code() : "package " + packageName + "; " + importsAndClass();
        }

        private String importsAndClass() {
            if (block.className().isPresent()) {
                return block.code();
            }
            if (block.code().startsWith("@")) {
                return FRAGMENT_IMPORTS + SPRING_BEAN + block.code() + "\n}";
            }
            return FRAGMENT_IMPORTS + "abstract class Fragment extends " + SnippetContext.class.getName()
                    + " { void run() throws Exception { " + block.code() + "\n} }";
        }
    }
}
