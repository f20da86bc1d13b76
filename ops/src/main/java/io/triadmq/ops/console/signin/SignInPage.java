package io.triadmq.ops.console.signin;

import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Page;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.Session;
import io.triadmq.ops.console.web.Templates;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The sign-in form, the sign-in link that the console prints, the two steps of single sign-on, and signing out. */
public final class SignInPage implements Page {
    /** A path of this console. A browser reads {@code //host} and {@code /\host} as another site. */
    private static final Pattern LOCAL_LINK = Pattern.compile("/(?!/)[\\w/%.*?&=+-]*");

    private final SignIn signIn;
    private final @Nullable SingleSignOn sso;
    private final Sessions sessions;
    private final SessionCookie cookie;
    private final boolean printsLink;
    private final Templates templates;

    /** @param sso null if single sign-on is off */
    public SignInPage(
            SignIn signIn,
            @Nullable SingleSignOn sso,
            Sessions sessions,
            SessionCookie cookie,
            boolean printsLink,
            Templates templates) {
        this.signIn = signIn;
        this.sso = sso;
        this.sessions = sessions;
        this.cookie = cookie;
        this.printsLink = printsLink;
        this.templates = templates;
    }

    /** @param ssoLink empty if single sign-on is off */
    record View(String name, String next, String error, boolean printsLink, String ssoLink) {}

    /** Sends the browser to the form, and afterwards to {@code next}. */
    public static Reply askFor(String next) {
        return Reply.redirect("/sign-in?next=" + Links.encoded(next));
    }

    @Override
    public Reply answer(ConsoleRequest request) throws InterruptedException {
        String next = LOCAL_LINK.matcher(request.field("next")).matches() ? request.field("next") : "/";
        try {
            if (sso != null && request.pathSegment(1).equals("sso")) {
                return sso.begin(request, next);
            }
            if (sso != null && request.pathSegment(1).equals("callback")) {
                SingleSignOn.SignedIn signedIn = sso.finish(request);
                return enter(request, signedIn.session(), signedIn.next(), sso.isHttps());
            }
            if (!request.isPost() && !request.has("token")) {
                return form(Reply.OK, request, "", next, "");
            }
            Session session = request.isPost()
                    ? signIn.open(request.field("user"), request.raw("password"), request.address())
                    : signIn.open(SignIn.ADMIN, request.field("token"), request.address());
            return enter(request, session, next, request.isOverTls());
        } catch (Problem e) {
            return form(e.status(), request, request.field("user"), next, e.in(request.words()));
        }
    }

    private Reply form(int status, ConsoleRequest request, String name, String next, String error) {
        return templates.page(
                status, request, "sign-in", new View(name, next, error, printsLink, sso == null ? "" : sso.link(next)));
    }

    private Reply enter(ConsoleRequest request, Session session, String next, boolean overTls) {
        endSessionOf(request);
        return Reply.redirect(next).with("Set-Cookie", cookie.set(session, overTls));
    }

    /** After single sign-on, the page only offers to sign out at the provider, because other applications share that session. */
    public Reply signOut(ConsoleRequest request) {
        Session.Sso ended = null;
        if (request.session() != null) {
            ended = request.requireCsrfToken().sso();
            endSessionOf(request);
        }
        Reply reply =
                ended == null ? Reply.redirect("/") : templates.page(request.withoutSession(), "signed-out", ended);
        return reply.with("Set-Cookie", cookie.cleared());
    }

    private void endSessionOf(ConsoleRequest request) {
        Session session = request.session();
        if (session != null) {
            sessions.end(session);
        }
    }
}
