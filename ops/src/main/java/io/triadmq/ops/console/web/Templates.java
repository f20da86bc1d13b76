package io.triadmq.ops.console.web;

import com.samskivert.mustache.Mustache;
import com.samskivert.mustache.Template;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Renders the console's HTML pages from the Mustache templates in this package's resources. Values are HTML-escaped.
 * Thread-safe.
 */
public final class Templates {
    private static final List<String> PLACES = List.of(
            "",
            "failovers",
            "topics",
            "groups",
            "producers",
            "messages",
            "scheduled",
            "dead-letters",
            "transactions",
            "brokers",
            "users",
            "quotas",
            "audit");

    /** The pages that need Get on the cluster. */
    private static final Set<String> CLUSTER_PLACES =
            Set.of("failovers", "producers", "brokers", "users", "quotas", "audit");

    /** The pages whose lists and sums come from all broker groups that answer. The other lists name their gaps themselves. */
    private static final Set<String> MERGING_PLACES =
            Set.of("topics", "groups", "producers", "dead-letters", "trash", "brokers", "users", "quotas");

    private final Mustache.Compiler compiler = Mustache.compiler()
            .withFormatter(Formats::text)
            .nullValue("–")
            .emptyStringIsFalse(true)
            .withLoader(Templates::open);

    private final Map<String, Template> templates = new ConcurrentHashMap<>();

    private final boolean allowsGuests;

    /** @param allowsGuests whether a visitor may look without signing in */
    public Templates(boolean allowsGuests) {
        this.allowsGuests = allowsGuests;
    }

    /** An entry of the menu, or a tab. */
    public record Place(String link, String name, boolean here) {
        /** The id of a menu entry's symbol in the frame. */
        String icon() {
            return "icon-" + link.substring(1);
        }
    }

    /**
     * The view model of the layout that all pages share.
     *
     * @param signedIn the user's name; empty if the visitor has not signed in
     * @param lookup the text in the search box
     * @param clusterName empty until it is known
     * @param clusterAddresses the NameServers, which tell clusters of one name apart; empty for a visitor who must sign in first
     * @param offline says which broker groups the page lacks; empty if it lacks none
     * @param asOf when a page that does not refresh itself was made; empty for one that shows no changing figures
     * @param staleSince the text that a live page shows once this content is out of date
     */
    record Frame(
            String language,
            String title,
            String clusterName,
            String clusterAddresses,
            boolean seesWholeCluster,
            String lookup,
            List<Place> places,
            String otherLink,
            String signedIn,
            String signInLink,
            String csrf,
            Change.@Nullable Done notice,
            String offline,
            String asOf,
            String staleSince,
            String zone,
            Map<String, String> w) {}

    private static Reader open(String name) throws IOException {
        return new InputStreamReader(
                Objects.requireNonNull(Templates.class.getResourceAsStream(name + ".html"), name),
                StandardCharsets.UTF_8);
    }

    /**
     * Renders a template inside the shared layout.
     *
     * @param template the file name without {@code .html}
     * @param view the view model, whose methods supply the template's variables
     */
    public Reply page(int status, ConsoleRequest request, String template, Object view) {
        Frame frame = frame(request, status == Reply.OK && MERGING_PLACES.contains(request.pathSegment(0)));
        StringWriter content = new StringWriter();
        template(template).execute(view, frame, content);
        StringWriter page = new StringWriter();
        template("frame").execute(Map.of("content", content.toString()), frame, page);
        return Reply.html(status, page.toString());
    }

    public Reply page(ConsoleRequest request, String template, Object view) {
        return page(Reply.OK, request, template, view);
    }

    /** Whether the page with this first path segment needs Get on the cluster. */
    public static boolean needsWholeCluster(String place) {
        return CLUSTER_PLACES.contains(place);
    }

    private static String offline(ConsoleRequest request) {
        return ClusterClient.ifAvailable(() -> request.admin().catalog().offlineGroups())
                .filter(groups -> !groups.isEmpty())
                .map(groups -> request.say("offlineGroups", String.join(", ", groups)))
                .orElse("");
    }

    /** @param merges whether the page shows what several broker groups have answered */
    private Frame frame(ConsoleRequest request, boolean merges) {
        String now = Formats.second(Instant.now());
        UiTexts words = request.words();
        boolean seesWholeCluster = request.cluster().seesWholeCluster();
        List<Place> places = PLACES.stream()
                .filter(place -> seesWholeCluster || !needsWholeCluster(place))
                .map(place -> new Place("/" + place, words.say("menu." + place), place.equals(request.pathSegment(0))))
                .toList();
        Session session = request.session();
        boolean canReturn = !request.isPost() && !request.pathSegment(0).equals("sign-in");
        return new Frame(
                words.language(),
                places.stream().filter(Place::here).map(Place::name).findFirst().orElse(request.field("q")),
                request.cluster().clusterName(),
                session != null || allowsGuests ? request.cluster().nameServers() : "",
                seesWholeCluster,
                request.raw("q"),
                places,
                request.in(words.other()),
                session == null ? "" : session.label(),
                canReturn ? "/sign-in?next=" + Links.encoded(request.link()) : "/sign-in",
                session == null ? "" : session.csrfToken(),
                session == null || request.visitor().polls() ? null : session.takeNotice(),
                merges ? offline(request) : "",
                merges ? words.say("asOf", now) : "",
                words.say("stale", now),
                ZoneId.systemDefault().getId(),
                words.texts());
    }

    private Template template(String name) {
        return templates.computeIfAbsent(name, compiler::loadTemplate);
    }
}
