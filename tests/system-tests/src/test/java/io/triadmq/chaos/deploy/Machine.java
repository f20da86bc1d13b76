package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A server or container made of network, mount, host name and process namespaces, with the release in /opt/triadmq.
 *
 * <p>It shares the programs in /usr with this machine, and has its own /etc, /home, /opt, /root, /run, /tmp, /var/lib and
 * /var/log. Its first process reads a pipe from this JVM, so all its processes end when this JVM does. A drop-in gives
 * all systemd units the tests' Java.
 */
final class Machine implements AutoCloseable {
    static final String BIN = "/opt/triadmq/bin/";
    static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private static final String BOOT = """
            set -e
            umask 022
            mkdir -p etc home opt root run tmp var/lib var/log
            chmod 1777 tmp
            chmod 700 root
            cp -al "$1" opt/triadmq
            mount -t tmpfs -o mode=755 etc etc
            cp -a /etc/. etc
            rm -f etc/hosts etc/resolv.conf etc/nsswitch.conf
            echo '127.0.0.1 localhost' >etc/hosts
            printf 'hosts: files\\npasswd: files\\ngroup: files\\n' >etc/nsswitch.conf
            mkdir -p etc/systemd/system/service.d
            printf '[Service]\\nEnvironment="JAVA_HOME=%s"\\n' "$3" >etc/systemd/system/service.d/00-java.conf
            for own in etc home opt root run var/lib var/log tmp; do mount -n --no-canonicalize --bind "$own" "/$own"; done
            echo "$2" >/proc/sys/kernel/hostname
            ip link set lo up
            echo booted
            exec cat
            """;

    private final String name;
    private final Path directory;
    private final Process init;

    Machine(String name, Path directory, UnpackedRelease release) throws IOException {
        this.name = name;
        this.directory = Files.createDirectories(directory);
        List<String> command = new ArrayList<>(
                List.of("unshare", "--net", "--mount", "--uts", "--pid", "--fork", "--kill-child", "--mount-proc"));
        command.addAll(List.of("sh", "-c", BOOT, "boot", release.home().toString(), name, UnpackedRelease.JAVA_HOME));
        this.init = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        assertEquals("booted", init.inputReader(StandardCharsets.UTF_8).readLine());
    }

    String name() {
        return name;
    }

    boolean isUp() {
        return init.isAlive();
    }

    long pid() {
        return init.pid();
    }

    /** The path by which the test reaches a file of this machine. */
    Path file(String absolutePath) {
        return Path.of("/proc/" + pid() + "/root" + absolutePath);
    }

    /** Starts a command as root. */
    Program start(String... command) throws IOException {
        return start("0:0", "/", Map.of(), List.of(command));
    }

    /** @param user {@code USER:GROUP}, by name or number */
    Program start(String user, String workingDirectory, Map<String, String> environment, List<String> command)
            throws IOException {
        Map<String, String> variables = new LinkedHashMap<>();
        variables.put("PATH", PATH);
        variables.put("JAVA_HOME", UnpackedRelease.JAVA_HOME);
        // The second compiler would cost more than it saves in the seconds that these servers run.
        variables.put("JAVA_OPT_EXT", "-XX:TieredStopAtLevel=1");
        // So would a class archive for each machine.
        variables.put("TRIAD_CLASS_ARCHIVE", "existing");
        variables.putAll(environment);
        String[] ids = user.split(":", 2);
        List<String> line = new ArrayList<>(List.of("nsenter", "--target", "" + pid(), "--net", "--mount", "--uts"));
        line.add("--pid=/proc/" + pid() + "/ns/pid_for_children");
        line.addAll(List.of("setpriv", "--reuid", ids[0], "--regid", ids[1], "--clear-groups", "--no-new-privs"));
        line.addAll(List.of("env", "-i", "-C", workingDirectory));
        variables.forEach((key, value) -> line.add(key + "=" + value));
        line.addAll(command);
        return Program.start(directory, line);
    }

    /** Starts a command in this machine's network that sees the real machine's files, with an empty home directory. */
    Program startWithHostFiles(List<String> command) throws IOException {
        List<String> line = new ArrayList<>(List.of("nsenter", "--target", "" + pid(), "--net"));
        line.add("--pid=/proc/" + pid() + "/ns/pid_for_children");
        line.addAll(List.of("env", "-i", "PATH=" + System.getenv("PATH"), "HOME=" + directory.resolve("root")));
        line.addAll(command);
        return Program.start(directory, line);
    }

    /** Runs a shell script as root, and returns its output. */
    String shell(String script) throws IOException, InterruptedException {
        return start("sh", "-ec", script).succeed();
    }

    /** The HTTP status that this machine gets for a URL; 0 without an answer. */
    int httpStatus(String url) throws IOException, InterruptedException {
        Program curl = start("curl", "-s", "-m", "10", "-o", "/dev/null", "-w", "%{http_code}", url);
        curl.exitCode();
        return Integer.parseInt(curl.output());
    }

    @Override
    public void close() throws IOException {
        init.getOutputStream().close();
        init.onExit().join();
    }
}
