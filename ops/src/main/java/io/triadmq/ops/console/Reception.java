package io.triadmq.ops.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.TriadClientException;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.ops.console.signin.SessionCookie;
import io.triadmq.ops.console.signin.Sessions;
import io.triadmq.ops.console.signin.SignInPage;
import io.triadmq.ops.console.web.ClusterClient;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Page;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.Session;
import io.triadmq.ops.console.web.Templates;
import io.triadmq.ops.console.web.UiTexts;
import io.triadmq.protocol.command.ResponseCode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches each HTTP request to its {@link Page}. It looks up the session, enforces the sign-in, adds security
 * headers, and turns exceptions into error pages. Thread-safe.
 */
final class Reception implements HttpHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Reception.class);
    private static final Set<String> OPEN_TO_ALL = Set.of("sign-in", "sign-out", "assets");

    /**
     * @param hint what the visitor can do; may be empty
     * @param retries whether the page asks again by itself, and reloads when the cluster is back
     */
    record Failure(String said, String hint, boolean retries) {}

    private final Map<String, Page> pages;
    private final Templates templates;
    private final ClusterClient console;
    private final Sessions sessions;
    private final SessionCookie cookie;
    private final boolean allowsGuests;

    /**
     * @param pages by their first path segment
     * @param console the client with the console's own credentials, used for visitors who have not signed in, and for
     *     {@code admin}
     */
    Reception(
            Map<String, Page> pages,
            Templates templates,
            ClusterClient console,
            Sessions sessions,
            SessionCookie cookie,
            boolean allowsGuests) {
        this.pages = pages;
        this.templates = templates;
        this.console = console;
        this.sessions = sessions;
        this.cookie = cookie;
        this.allowsGuests = allowsGuests;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String sessionId = cookie.idIn(exchange.getRequestHeaders().getFirst("Cookie"));
            Session session = sessions.findChecked(sessionId);
            ClusterClient own = session == null ? null : session.ownClient();
            ConsoleRequest.Visitor visitor = ConsoleRequest.Visitor.of(exchange, session, own == null ? console : own);
            if (session == null) {
                visitor.cluster().actFor("guest", visitor.address());
            } else {
                visitor.cluster().actFor(session.user(), session.place(visitor.address()));
                if (!visitor.polls()) {
                    sessions.touch(session);
                }
            }
            ConsoleRequest request;
            try {
                request = ConsoleRequest.of(exchange, visitor);
            } catch (IllegalArgumentException e) {
                ConsoleRequest nowhere =
                        new ConsoleRequest(false, List.of(), Map.of(), Map.of(), UiTexts.in("en"), visitor);
                send(exchange, failure(Reply.BAD_REQUEST, nowhere, e.getMessage(), ""));
                return;
            }
            if (sessionId != null && session == null && visitor.polls()) {
                // The page still shows what its user saw. The redirect makes it reload, even where guests may look.
                exchange.getResponseHeaders().add("Set-Cookie", cookie.cleared());
                send(exchange, SignInPage.askFor(request.link()));
                return;
            }
            if (!request.field("lang").isEmpty()) {
                String language = request.words().language();
                exchange.getResponseHeaders().add("Set-Cookie", "lang=" + language + "; Path=/; SameSite=Lax");
            }
            send(exchange, answer(request));
        }
    }

    private Reply answer(ConsoleRequest request) {
        if (!allowsGuests && request.session() == null && !OPEN_TO_ALL.contains(request.pathSegment(0))) {
            return request.isPost()
                    ? failure(Reply.FORBIDDEN, request, request.say("signInFirst"), "")
                    : SignInPage.askFor(request.link());
        }
        try {
            Page page = pages.get(request.pathSegment(0));
            if (page == null) {
                throw Problem.notFound("noSuchPage", "/" + request.pathSegment(0));
            }
            if (Templates.needsWholeCluster(request.pathSegment(0))
                    && !request.cluster().seesWholeClusterNow()) {
                if (request.session() == null) {
                    return SignInPage.askFor(request.link());
                }
                throw Problem.forbidden("needsCluster");
            }
            return page.answer(request);
        } catch (Problem e) {
            return failure(e.status(), request, e.in(request.words()), "");
        } catch (RequestFailedException e) {
            return switch (e.code()) {
                case ResponseCode.TOPIC_NOT_EXIST -> failure(Reply.NOT_FOUND, request, e.getMessage(), "");
                case ResponseCode.NO_PERMISSION ->
                    failure(
                            Reply.FORBIDDEN,
                            request,
                            e.getMessage(),
                            request.say(request.session() == null ? "signInForRight" : "lacksRight"));
                default -> failure(Reply.BROKERS_FAILED, request, e.getMessage(), "");
            };
        } catch (TriadClientException | ClusterException e) {
            return failure(Reply.BROKERS_FAILED, request, e.getMessage(), "");
        } catch (IllegalArgumentException e) {
            return failure(Reply.BAD_REQUEST, request, e.getMessage(), "");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return failure(Reply.FAILED, request, "the console is shutting down", "");
        } catch (RuntimeException e) {
            LOG.error("cannot show {}", Links.to(request.path().toArray(String[]::new)), e);
            return failure(Reply.FAILED, request, e.getMessage(), "");
        }
    }

    private Reply failure(int status, ConsoleRequest request, @Nullable String said, String hint) {
        boolean retries = status == Reply.BROKERS_FAILED && !request.isPost();
        return templates.page(status, request, "problem", new Failure(String.valueOf(said), hint, retries));
    }

    private static void send(HttpExchange exchange, Reply reply) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", reply.type());
        exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
        exchange.getResponseHeaders().set("Referrer-Policy", "same-origin");
        exchange.getResponseHeaders()
                .set(
                        "Content-Security-Policy",
                        "default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; img-src 'self' data:;"
                                + " form-action 'self'; base-uri 'none'; frame-ancestors 'none'");
        reply.headers().forEach(exchange.getResponseHeaders()::add);
        exchange.getResponseHeaders().putIfAbsent("Cache-control", List.of("no-store"));
        boolean bare = exchange.getRequestMethod().equals("HEAD") || reply.body().length == 0;
        exchange.sendResponseHeaders(reply.status(), bare ? -1 : reply.body().length);
        if (!bare) {
            exchange.getResponseBody().write(reply.body());
        }
    }
}
