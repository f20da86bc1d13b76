package io.triadmq.ops.console.users;

import io.triadmq.ops.console.forms.Form;
import io.triadmq.ops.console.forms.Inputs;
import io.triadmq.ops.console.web.Change;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Session;
import io.triadmq.protocol.body.UserInfo;

/** The console's forms and actions that create, edit and delete broker users, in all broker groups. */
public final class UserChanges {
    private static final String[] TYPES = {UserInfo.NORMAL, UserInfo.SUPER};

    private UserChanges() {}

    public static Form createForm(ConsoleRequest request) {
        return new Form(request, "createUser", "", "/users")
                .input("userName", "text", "")
                .input("password", "password", "")
                .select("userType", UserInfo.NORMAL, TYPES);
    }

    public static Change create(ConsoleRequest request) {
        String name = Inputs.line(request, "userName");
        String type = Inputs.oneOf(request, "userType", TYPES);
        if (request.raw("password").isEmpty()) {
            throw Problem.badInput("fieldEmpty", request.say("password"));
        }
        Account known = Account.all(request.admin()).get(name);
        if (known != null && known.missingIn().isEmpty()) {
            throw Problem.badInput("exists", name);
        }
        UserInfo user = new UserInfo(name, request.raw("password"), type, UserInfo.ENABLE);
        return new Change.Builder(request, "createUser", name, "/users")
                .fact("userType", request.say("userType." + type))
                .warnIf(type.equals(UserInfo.SUPER), "superUser")
                .doing(() -> {
                    request.admin().users().create(user);
                    return new Change.Done(request.say("created", name), "/users");
                });
    }

    public static Form editForm(ConsoleRequest request) {
        Account now = Account.of(request);
        return new Form(request, "editUser", now.name(), "/users")
                .input("password", "password", "")
                .hint("keepPassword")
                .select("userType", now.type(), TYPES)
                .toggle("enabled", now.enabled());
    }

    public static Change edit(ConsoleRequest request) {
        Account now = Account.of(request);
        String type = Inputs.oneOf(request, "userType", TYPES);
        String password = request.raw("password");
        String status = request.has("enabled") ? UserInfo.ENABLE : UserInfo.DISABLE;
        UserInfo user = new UserInfo(
                now.name(),
                password.isEmpty() ? null : password,
                type.equals(now.type()) ? null : type,
                request.has("enabled") == now.enabled() ? null : status);
        return new Change.Builder(request, "editUser", now.name(), "/users")
                .fact("password", request.say(password.isEmpty() ? "unchanged" : "replaced"))
                .changed("userType", request.say("userType." + now.type()), request.say("userType." + type))
                .changed("enabled", now.enabled(), request.has("enabled"))
                .warnIf(!now.isSuper() && type.equals(UserInfo.SUPER), "superUser")
                .warnIf(isSelf(request, now), "ownUser")
                .doing(() -> {
                    request.admin().users().updateIfUnchanged(now.info(), user);
                    return new Change.Done(request.say("savedChange", now.name()), "/users");
                });
    }

    public static Change delete(ConsoleRequest request) {
        Account now = Account.of(request);
        return new Change.Builder(request, "deleteUser", now.name(), "/users")
                .fact("userType", request.say("userType." + now.type()))
                .fact("rules", now.rules().size())
                .warnIf(true, "deletesRules")
                .warnIf(isSelf(request, now), "ownUser")
                .dependsOn(request.say("userType." + now.type()), "userType")
                .dependsOn(now.enabled(), "enabled")
                .dependsOn(now.rules().size(), "rules")
                .mustType(now.name())
                .doing(() -> {
                    request.admin().users().deleteIfUnchanged(now.info());
                    return new Change.Done(request.say("deleted", now.name()), "/users");
                });
    }

    private static boolean isSelf(ConsoleRequest request, Account account) {
        Session session = request.session();
        return session != null && session.brokerUser().equals(account.name());
    }
}
