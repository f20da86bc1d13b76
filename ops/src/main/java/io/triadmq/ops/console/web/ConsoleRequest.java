package io.triadmq.ops.console.web;

import com.sun.net.httpserver.HttpExchange;
import io.triadmq.client.admin.Admin;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A parsed HTTP request to the console, with its user and language. Immutable.
 *
 * @param isPost whether the method is POST
 * @param path the decoded path segments
 * @param query the query parameters
 * @param form the fields of a posted form. They may contain passwords, so links never include them.
 * @param words the translations for the user's language
 */
public record ConsoleRequest(
        boolean isPost,
        List<String> path,
        Map<String, List<String>> query,
        Map<String, List<String>> form,
        UiTexts words,
        Visitor visitor) {
    /** Holds the largest message body that the console sends, with every byte percent-encoded. */
    private static final int MAX_FORM_BYTES = 1 << 20;

    private static final String LANGUAGE = "lang";

    /**
     * The sender of a request.
     *
     * @param session null for a guest, who has not signed in
     * @param cluster the client with this user's permissions
     * @param origin the {@code Origin} header, which browsers send with every form and scripts do not
     * @param cookies the {@code Cookie} header
     * @param polls whether this is the background refresh of an open page
     */
    public record Visitor(
            @Nullable Session session,
            ClusterClient cluster,
            String address,
            @Nullable String origin,
            @Nullable String cookies,
            boolean polls) {
        public static Visitor of(HttpExchange exchange, @Nullable Session session, ClusterClient cluster) {
            return new Visitor(
                    session,
                    cluster,
                    exchange.getRemoteAddress().getAddress().getHostAddress(),
                    exchange.getRequestHeaders().getFirst("Origin"),
                    exchange.getRequestHeaders().getFirst("Cookie"),
                    exchange.getRequestHeaders().containsKey("X-Poll"));
        }
    }

    /** @throws IllegalArgumentException if the URL or the form is malformed */
    public static ConsoleRequest of(HttpExchange exchange, Visitor visitor) throws IOException {
        boolean isPost = exchange.getRequestMethod().equals("POST");
        List<String> path = Stream.of(exchange.getRequestURI().getRawPath().split("/"))
                .filter(word -> !word.isEmpty())
                .map(word -> decoded(word.replace("+", "%2B")))
                .toList();
        Map<String, List<String>> query = read(exchange.getRequestURI().getRawQuery());
        UiTexts words = UiTexts.of(
                query.containsKey(LANGUAGE) ? query.get(LANGUAGE).get(0) : null,
                exchange.getRequestHeaders().getFirst("Cookie"),
                exchange.getRequestHeaders().getFirst("Accept-Language"));
        byte[] form = isPost ? exchange.getRequestBody().readNBytes(MAX_FORM_BYTES + 1) : new byte[0];
        if (form.length > MAX_FORM_BYTES) {
            throw new IllegalArgumentException("the form has more than " + MAX_FORM_BYTES + " bytes");
        }
        return new ConsoleRequest(isPost, path, query, read(new String(form, StandardCharsets.UTF_8)), words, visitor);
    }

    private static Map<String, List<String>> read(@Nullable String text) {
        Map<String, List<String>> fields = new LinkedHashMap<>();
        for (String field : text == null ? new String[0] : text.split("&", -1)) {
            int middle = field.indexOf('=');
            if (middle > 0) {
                fields.computeIfAbsent(decoded(field.substring(0, middle)), name -> new ArrayList<>())
                        .add(decoded(field.substring(middle + 1)));
            }
        }
        return fields;
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }

    public ClusterClient cluster() {
        return visitor.cluster();
    }

    public Admin admin() {
        return cluster().admin();
    }

    @Nullable
    public Session session() {
        return visitor.session();
    }

    /** This request after its sender has signed out, for rendering the last page. */
    public ConsoleRequest withoutSession() {
        Visitor guest = new Visitor(null, cluster(), address(), visitor.origin(), null, visitor.polls());
        return new ConsoleRequest(isPost, path, query, form, words, guest);
    }

    /** This request with other fields of its form. */
    public ConsoleRequest withForm(Map<String, List<String>> fields) {
        return new ConsoleRequest(isPost, path, query, fields, words, visitor);
    }

    public String address() {
        return visitor.address();
    }

    public boolean isOverTls() {
        return String.valueOf(visitor.origin()).startsWith("https:");
    }

    /**
     * Checks the form's CSRF token, and returns the session.
     *
     * @throws Problem if the user is not signed in, or the token is wrong
     */
    public Session requireCsrfToken() {
        Session session = session();
        if (session == null) {
            throw new Problem(Reply.FORBIDDEN, "signInFirst");
        }
        if (!Secrets.match(form.getOrDefault("csrf", List.of("")).get(0), session.csrfToken())) {
            throw new Problem(Reply.FORBIDDEN, "foreignForm");
        }
        return session;
    }

    public String say(String name, Object... arguments) {
        return words.say(name, arguments);
    }

    /** The path segment at this index; empty if the path is shorter. */
    public String pathSegment(int index) {
        return index < path.size() ? path.get(index) : "";
    }

    /** The first value of a field, without white space around it; empty when there is none. */
    public String field(String name) {
        return raw(name).strip();
    }

    /** As {@link #field}, but null when there is no value. */
    public @Nullable String optional(String name) {
        return has(name) ? field(name) : null;
    }

    /** The first value of a field as it was typed. */
    public String raw(String name) {
        return all(name).stream().findFirst().orElse("");
    }

    public List<String> all(String name) {
        return form.getOrDefault(name, query.getOrDefault(name, List.of()));
    }

    /** Whether the field has a value, as a ticked checkbox does. */
    public boolean has(String name) {
        return !field(name).isEmpty();
    }

    /** Whether a list is to show the internal topics or consumer groups, instead of those of users. */
    public boolean wantsSystem() {
        return has("system");
    }

    /** The field as a non-negative number; 0 if it is missing or invalid. */
    public int number(String name) {
        String value = field(name);
        return value.matches("\\d{1,9}") ? Integer.parseInt(value) : 0;
    }

    /** This request's path and query. */
    public String link() {
        return linkWith(query);
    }

    /** This request's path and query, with one parameter replaced. */
    public String with(String name, String value) {
        Map<String, List<String>> changed = new LinkedHashMap<>(query);
        changed.put(name, List.of(value));
        return linkWith(changed);
    }

    private String linkWith(Map<String, List<String>> fields) {
        StringBuilder link = new StringBuilder(path.isEmpty() ? "/" : Links.to(path.toArray(String[]::new)));
        char mark = '?';
        for (Map.Entry<String, List<String>> field : fields.entrySet()) {
            for (String each : field.getValue()) {
                link.append(mark)
                        .append(Links.encoded(field.getKey()))
                        .append('=')
                        .append(Links.encoded(each));
                mark = '&';
            }
        }
        return link.toString();
    }

    /** The link to this page in the given language. */
    String in(String language) {
        return with(LANGUAGE, language);
    }
}
