package io.triadmq.chaos.upgrade;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.github.luben.zstd.ZstdInputStream;
import com.github.luben.zstd.ZstdOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** The files that a released version wrote, in {@code NAME.zip.zst}, and their expected contents, in {@code NAME.txt}. */
record Sample(String name) {
    static final int SEGMENT_BYTES = 64 << 10;

    /** The highest {@code fileReservedTime}. */
    static final int RETENTION_HOURS = 24 * 3650;

    /** Encrypts the passwords in the samples. */
    static final String CLUSTER_KEY =
            Base64.getEncoder().encodeToString("the samples have nothing to hide".getBytes(US_ASCII));

    /** Compressing the ZIP file as a whole stores the files that a store, its backup and its archive share only once. */
    private static final String SUFFIX = ".zip.zst";

    private static final int ZSTD_LEVEL = 19;
    private static final Path DIRECTORY = Path.of(System.getProperty("basedir", "."), "src/test/samples");

    static List<Sample> all() throws IOException {
        try (Stream<Path> files = Files.list(DIRECTORY)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(file -> file.endsWith(SUFFIX))
                    .map(file -> new Sample(file.replace(SUFFIX, "")))
                    .sorted(Comparator.comparing(Sample::name))
                    .toList();
        }
    }

    static String password(String user) {
        return "secret-of-" + user;
    }

    Facts facts() throws IOException {
        return Facts.read(DIRECTORY.resolve(name + ".txt"));
    }

    boolean has(String file) throws IOException {
        try (ZipInputStream zip = open()) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.getName().equals(file)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Makes the paths from URIs, so that a name keeps its UTF-8 bytes under any locale. */
    void unpack(Path directory) throws IOException, URISyntaxException {
        String root = Files.createDirectories(directory).toUri().toASCIIString();
        try (ZipInputStream zip = open()) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = Path.of(new URI(root + new URI(null, null, entry.getName(), null).toASCIIString()));
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.copy(zip, file);
                }
            }
        }
    }

    /**
     * Leaves out RocksDB's diagnostic log, which describes the machine. Replaces the boot id in the file {@code clock}, because a
     * broker on the same boot would take its time from the uptime.
     */
    void save(Path directory, Facts facts) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(new ZstdOutputStream(Files.newOutputStream(zip()), ZSTD_LEVEL));
                Stream<Path> files = Files.walk(directory)) {
            zip.setLevel(Deflater.NO_COMPRESSION);
            for (Path file : files.skip(1).sorted().toList()) {
                if (Files.isDirectory(file)) {
                    zip.putNextEntry(new ZipEntry(directory.relativize(file) + "/"));
                } else if (file.endsWith("commitlog/clock")) {
                    zip.putNextEntry(new ZipEntry(directory.relativize(file).toString()));
                    zip.write(Files.readString(file).replaceFirst("\\S+", "1").getBytes(US_ASCII));
                } else if (!file.getFileName().toString().startsWith("LOG")) {
                    zip.putNextEntry(new ZipEntry(directory.relativize(file).toString()));
                    Files.copy(file, zip);
                }
            }
        }
        facts.write(DIRECTORY.resolve(name + ".txt"));
    }

    private ZipInputStream open() throws IOException {
        return new ZipInputStream(new ZstdInputStream(Files.newInputStream(zip())));
    }

    private Path zip() {
        return DIRECTORY.resolve(name + SUFFIX);
    }

    @Override
    public String toString() {
        return name;
    }
}
