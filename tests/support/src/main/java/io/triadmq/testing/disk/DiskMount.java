package io.triadmq.testing.disk;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The default file system, with a {@link DiskModel} between the caller and the files. Its paths print as the real ones, so native code
 * finds the same files.
 */
final class DiskMount extends FileSystem {
    private final FileSystem below = FileSystems.getDefault();
    private final DiskModel model;
    private final DiskProvider provider;

    DiskMount(DiskModel model) {
        this.model = model;
        this.provider = new DiskProvider(model, this);
    }

    /** The same file on the default file system. */
    static Path real(Path path) {
        return Path.of(path.toString()).toAbsolutePath().normalize();
    }

    Path wrap(Path real) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("getFileSystem")) {
                return this;
            }
            Object[] plain = Stream.ofNullable(arguments)
                    .flatMap(Arrays::stream)
                    .map(argument -> argument instanceof Path ? Path.of(argument.toString()) : argument)
                    .toArray();
            try {
                Object result = method.invoke(real, plain);
                return result instanceof Path path ? wrap(path) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return (Path) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Path.class}, handler);
    }

    @Override
    public Path getPath(String first, String... more) {
        return model.parse(below.getPath(first, more));
    }

    @Override
    public FileSystemProvider provider() {
        return provider;
    }

    @Override
    public void close() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public String getSeparator() {
        return below.getSeparator();
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
        return below.supportedFileAttributeViews();
    }

    @Override
    public PathMatcher getPathMatcher(String pattern) {
        return below.getPathMatcher(pattern);
    }

    @Override
    public Iterable<Path> getRootDirectories() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Iterable<FileStore> getFileStores() {
        throw new UnsupportedOperationException();
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
        throw new UnsupportedOperationException();
    }

    @Override
    public WatchService newWatchService() {
        throw new UnsupportedOperationException();
    }
}
