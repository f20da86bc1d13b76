package io.triadmq.bench.features;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Loads the rows of one of RocketMQ's clients. Its jars have other versions of libraries that TriadMQ uses, so the rows get a class
 * loader of their own, which shares only TriadMQ's classes.
 */
public final class PeerRows {
    private PeerRows() {}

    /** @param className a class with a static method {@code all()}, alone in its package */
    @SuppressWarnings("unchecked")
    public static List<Feature> load(String className, Path libraries)
            throws IOException, ReflectiveOperationException {
        List<URL> urls = new ArrayList<>();
        urls.add(PeerRows.class.getProtectionDomain().getCodeSource().getLocation());
        try (Stream<Path> files = Files.list(libraries)) {
            for (Path jar : files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList()) {
                urls.add(jar.toUri().toURL());
            }
        }
        String ownPackage = className.substring(0, className.lastIndexOf('.') + 1);
        ClassLoader shared = new ClassLoader(ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                if (!name.startsWith("io.triadmq.") || name.startsWith(ownPackage)) {
                    throw new ClassNotFoundException(name);
                }
                return PeerRows.class.getClassLoader().loadClass(name);
            }
        };
        ClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), shared);
        return (List<Feature>) loader.loadClass(className).getMethod("all").invoke(null);
    }
}
