package io.triadmq.ops.console;

import com.sun.net.httpserver.HttpContext;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.triadmq.client.Credentials;
import io.triadmq.ops.console.brokers.BrokerChanges;
import io.triadmq.ops.console.brokers.BrokerPages;
import io.triadmq.ops.console.forms.Action;
import io.triadmq.ops.console.forms.ChangePages;
import io.triadmq.ops.console.groups.GroupChanges;
import io.triadmq.ops.console.groups.GroupPages;
import io.triadmq.ops.console.groups.MessageSkip;
import io.triadmq.ops.console.groups.OffsetReset;
import io.triadmq.ops.console.groups.ProducerPage;
import io.triadmq.ops.console.messages.DeadLetterPages;
import io.triadmq.ops.console.messages.ExplainPage;
import io.triadmq.ops.console.messages.MessagePages;
import io.triadmq.ops.console.messages.MessageSend;
import io.triadmq.ops.console.messages.ScheduledPages;
import io.triadmq.ops.console.messages.TransactionPages;
import io.triadmq.ops.console.overview.ChartData;
import io.triadmq.ops.console.overview.ClusterPage;
import io.triadmq.ops.console.overview.FailoverPage;
import io.triadmq.ops.console.signin.PasswordCheck;
import io.triadmq.ops.console.signin.SessionCookie;
import io.triadmq.ops.console.signin.Sessions;
import io.triadmq.ops.console.signin.SignIn;
import io.triadmq.ops.console.signin.SignInPage;
import io.triadmq.ops.console.signin.SignInThrottle;
import io.triadmq.ops.console.signin.SingleSignOn;
import io.triadmq.ops.console.sso.OidcProvider;
import io.triadmq.ops.console.sso.SsoConfig;
import io.triadmq.ops.console.topics.TopicEditor;
import io.triadmq.ops.console.topics.TopicPages;
import io.triadmq.ops.console.topics.TrashPages;
import io.triadmq.ops.console.users.AuditPage;
import io.triadmq.ops.console.users.QuotaPage;
import io.triadmq.ops.console.users.RuleChanges;
import io.triadmq.ops.console.users.UserChanges;
import io.triadmq.ops.console.users.UserPages;
import io.triadmq.ops.console.web.Assets;
import io.triadmq.ops.console.web.ClusterClient;
import io.triadmq.ops.console.web.Page;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.Secrets;
import io.triadmq.ops.console.web.Templates;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The web console's HTTP server. It wires the pages, the sign-in and the cluster client together on one port.
 * Thread-safe.
 *
 * <p>The console loads nothing from the internet, writes nothing to disk, and fits a phone. {@code /healthz} answers
 * 200 without a password. The console follows the browser's language, but texts from a broker stay in English, and all
 * times are in the zone of the console's machine. Every page names the cluster and its NameServers. The pages
 * Failovers, Producers, Brokers, Users and rights, Quotas, and Audit need {@code Get} on the cluster, and the menu of
 * other users lacks them. Rules with source addresses see the console's address, not the browser's.
 *
 * <p>The pages:
 *
 * <ul>
 *   <li>Cluster shows the verdicts, nodes, charts, problems and each Raft group, and moves the leader.
 *   <li>Topics and Consumer groups show their state, and create, edit, delete and undelete them. A consumer group's
 *       page shows each queue's owner and lag, and each member's time per call, busy threads and longest running call;
 *       it can also pause, make FIFO, reset offsets and skip a message.
 *   <li>Transactions commits, rolls back and rechecks half messages.
 *   <li>Messages searches, tails and sends.
 *   <li>Scheduled lists delayed messages and retries by due time.
 *   <li>Dead letters resends and discards.
 *   <li>Brokers compares the nodes' settings, and changes those that can change at run time.
 *   <li>Users and rights edits users and rules, and never shows a password.
 *   <li>Quotas shows each limit with the command that changes it.
 * </ul>
 *
 * <p>Lists have 100 rows a page, and a banner names each broker group whose rows are missing. At most 256 requests are
 * in progress; a further one waits up to 10 s, and then gets status 503.
 */
public final class Console implements AutoCloseable {
    /**
     * Each request has a virtual thread, which waits for seconds if a node is frozen. Each open page of every team polls. This cap
     * bounds the memory of the pages in progress, and the requests that they send to the brokers.
     */
    private static final int MAX_REQUESTS = 256;

    private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(10);

    /** A frozen identity provider leaves most of the cap to the other requests. */
    private static final int MAX_PROVIDER_CALLS = 32;

    private final HttpServer server;
    private final ExecutorService threads;
    private final ClusterClient cluster;
    private final Sessions sessions;
    private final @Nullable String signInToken;
    private final SortedSet<String> routes;

    private Console(ConsoleConfig config, HttpServer server, ClusterClient cluster) {
        this.server = server;
        this.cluster = cluster;
        this.threads = Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name("console").factory());
        this.sessions = new Sessions(Clock.systemUTC());
        String adminPassword = Objects.requireNonNullElseGet(config.adminPassword(), Secrets::random);
        this.signInToken = config.adminPassword() == null ? adminPassword : null;

        boolean allowsGuests = config.allowsGuests(cluster.signsRequests());
        Templates templates = new Templates(allowsGuests);
        SessionCookie cookie = new SessionCookie(server.getAddress().getPort(), server instanceof HttpsServer);
        SignIn signIn = new SignIn(
                config.nameServers(),
                allowsGuests,
                adminPassword,
                cluster,
                sessions,
                new SignInThrottle(Clock.systemUTC()));
        SsoConfig sso = config.sso();
        SingleSignOn singleSignOn = sso == null
                ? null
                : new SingleSignOn(sso, new OidcProvider(sso, MAX_PROVIDER_CALLS), cluster, sessions);
        Map<String, Page> pages = pages(
                templates,
                new SignInPage(signIn, singleSignOn, sessions, cookie, config.adminPassword() == null, templates));
        this.routes = new TreeSet<>(pages.keySet());
        actions().keySet().forEach(action -> routes.add("change/" + action));
        HttpContext all =
                server.createContext("/", new Reception(pages, templates, cluster, sessions, cookie, allowsGuests));
        boolean onlyLocalNames = config.password() == null && config.adminPassword() == null && sso == null;
        all.getFilters().add(new SameSiteFilter(onlyLocalNames, sso == null ? null : sso.publicUrl()));
        all.getFilters().add(new RequestCap(MAX_REQUESTS, QUEUE_TIMEOUT));
        if (config.password() != null) {
            all.setAuthenticator(new PasswordCheck(config.password(), signIn));
        }
        server.createContext("/healthz", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(Reply.OK, -1);
            }
        });
        server.setExecutor(threads);
    }

    private static Map<String, Page> pages(Templates templates, SignInPage signIn) {
        ChangePages changes = new ChangePages(actions(), templates);
        return Map.ofEntries(
                Map.entry("", new ClusterPage(templates)),
                Map.entry("failovers", new FailoverPage(templates)),
                Map.entry("topics", new TopicPages(templates)),
                Map.entry("groups", new GroupPages(templates)),
                Map.entry("producers", new ProducerPage(templates)),
                Map.entry("messages", new MessagePages(templates)),
                Map.entry("explain", new ExplainPage(templates)),
                Map.entry("scheduled", new ScheduledPages(templates)),
                Map.entry("dead-letters", new DeadLetterPages(changes, templates)),
                Map.entry("transactions", new TransactionPages(templates)),
                Map.entry("trash", new TrashPages(templates)),
                Map.entry("brokers", new BrokerPages(templates)),
                Map.entry("users", new UserPages(templates)),
                Map.entry("quotas", new QuotaPage(templates)),
                Map.entry("audit", new AuditPage(templates)),
                Map.entry("charts", new ChartData()),
                Map.entry("change", changes),
                Map.entry("confirm", changes::confirm),
                Map.entry("sign-in", signIn),
                Map.entry("sign-out", signIn::signOut),
                Map.entry("assets", new Assets()));
    }

    /** The available changes, by the path segment after {@code /change/}. */
    static Map<String, Action> actions() {
        return Map.ofEntries(
                Map.entry("create-topic", new Action(TopicEditor::createForm, TopicEditor::create)),
                Map.entry("edit-topic", Action.editing(TopicEditor::editForm, TopicEditor::edit)),
                Map.entry("delete-topic", Action.withoutForm(TopicEditor::delete)),
                Map.entry("create-group", new Action(GroupChanges::createForm, GroupChanges::create)),
                Map.entry("edit-group", Action.editing(GroupChanges::editForm, GroupChanges::edit)),
                Map.entry("delete-group", Action.withoutForm(GroupChanges::delete)),
                Map.entry("undelete", new Action(TrashPages::undeleteForm, TrashPages::undelete)),
                Map.entry("purge", Action.withoutForm(TrashPages::purge)),
                Map.entry("reset-offsets", new Action(OffsetReset::form, OffsetReset::plan)),
                Map.entry("skip-message", Action.withoutForm(MessageSkip::plan)),
                Map.entry("resume-group", Action.withoutForm(GroupChanges::resume)),
                Map.entry("resend-letter", Action.withoutForm(DeadLetterPages::resendOne)),
                Map.entry("send", new Action(MessageSend::form, MessageSend::plan)),
                Map.entry(
                        "commit-transaction",
                        Action.withoutForm(TransactionPages::commit).ofCluster()),
                Map.entry(
                        "rollback-transaction",
                        Action.withoutForm(TransactionPages::rollback).ofCluster()),
                Map.entry(
                        "recheck-transaction",
                        Action.withoutForm(TransactionPages::recheck).ofCluster()),
                Map.entry("create-user", new Action(UserChanges::createForm, UserChanges::create).ofCluster()),
                Map.entry(
                        "edit-user",
                        Action.editing(UserChanges::editForm, UserChanges::edit).ofCluster()),
                Map.entry("delete-user", Action.withoutForm(UserChanges::delete).ofCluster()),
                Map.entry("add-rule", new Action(RuleChanges::addForm, RuleChanges::add).ofCluster()),
                Map.entry("delete-rule", Action.withoutForm(RuleChanges::delete).ofCluster()),
                Map.entry(
                        "edit-setting",
                        Action.editing(BrokerChanges::settingForm, BrokerChanges::setting)
                                .ofCluster()),
                Map.entry(
                        "move-leader",
                        Action.withoutForm(BrokerChanges::moveLeader).ofCluster()));
    }

    /**
     * Starts the server. The cluster need not run yet.
     *
     * @throws IOException if the port cannot be bound
     */
    public static Console start(ConsoleConfig config) throws IOException {
        return start(config, null);
    }

    /**
     * As {@link #start(ConsoleConfig)}.
     *
     * @param https the certificate for browsers; null: plain HTTP
     */
    public static Console start(ConsoleConfig config, @Nullable Supplier<SSLContext> https) throws IOException {
        return start(config, https, Credentials.fromEnvironment());
    }

    static Console start(ConsoleConfig config, @Nullable Supplier<SSLContext> https, @Nullable Credentials own)
            throws IOException {
        ClusterClient cluster = new ClusterClient(config.nameServers(), own, null);
        try {
            HttpServer server = listen(new InetSocketAddress(config.host(), config.port()), https);
            Console console = new Console(config, server, cluster);
            server.start();
            return console;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private static HttpServer listen(InetSocketAddress address, @Nullable Supplier<SSLContext> https)
            throws IOException {
        if (https == null) {
            return HttpServer.create(address, 0);
        }
        HttpsServer server = HttpsServer.create(address, 0);
        server.setHttpsConfigurator(new Https(https));
        return server;
    }

    /** The console's URL for a browser on this machine. */
    public URI address() {
        InetSocketAddress bound = server.getAddress();
        String host = bound.getAddress().isAnyLocalAddress()
                ? "localhost"
                : bound.getAddress().getHostAddress();
        String scheme = server instanceof HttpsServer ? "https://" : "http://";
        return URI.create(scheme + (host.contains(":") ? "[" + host + "]" : host) + ":" + bound.getPort() + "/");
    }

    /** The first path segment of each page, and {@code change/NAME} for each change. */
    public SortedSet<String> routes() {
        return Collections.unmodifiableSortedSet(routes);
    }

    /** A link that signs a browser in as {@code admin} while this console runs; empty if {@code admin} has a configured password. */
    public Optional<URI> signInLink() {
        return Optional.ofNullable(signInToken).map(token -> address().resolve("/sign-in?token=" + token));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
        sessions.close();
        cluster.close();
    }
}
