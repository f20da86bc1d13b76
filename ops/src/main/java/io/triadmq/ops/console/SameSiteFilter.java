package io.triadmq.ops.console;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Rejects cross-site requests. An {@code Origin} header must match the {@code Host} header, which prevents CSRF. If the
 * console has no password, the host must also be {@code localhost} or an IP address, which prevents DNS rebinding.
 */
final class SameSiteFilter extends Filter {
    private static final int FORBIDDEN = 403;

    private final boolean onlyLocalNames;
    private final @Nullable URI publicUrl;

    /**
     * @param onlyLocalNames whether the {@code Host} header must be {@code localhost} or an IP address
     * @param publicUrl an origin that passes even if a proxy has replaced the {@code Host} header
     */
    SameSiteFilter(boolean onlyLocalNames, @Nullable URI publicUrl) {
        this.onlyLocalNames = onlyLocalNames;
        this.publicUrl = publicUrl;
    }

    @Override
    public String description() {
        return "refuses cross-site requests";
    }

    @Override
    public void doFilter(HttpExchange exchange, Chain chain) throws IOException {
        String host = exchange.getRequestHeaders().getFirst("Host");
        String origin = exchange.getRequestHeaders().getFirst("Origin");
        boolean ownOrigin = isSame(origin, host)
                || (publicUrl != null && publicUrl.toString().equals(origin));
        if ((onlyLocalNames && !isLocal(host)) || !ownOrigin) {
            byte[] words = "Refused: this request comes from another site.\n".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(FORBIDDEN, words.length);
            exchange.getResponseBody().write(words);
            exchange.close();
            return;
        }
        chain.doFilter(exchange);
    }

    static boolean isLocal(@Nullable String host) {
        String name = host == null ? "" : host.replaceFirst(":\\d+$", "");
        // A name of only digits and dots cannot be registered in DNS, and a bracket starts an IPv6 address.
        return name.equalsIgnoreCase("localhost") || name.matches("[0-9.]+") || name.startsWith("[");
    }

    /**
     * Whether the origin matches the host. A missing origin passes: browsers send one with every POST, but scripts do
     * not.
     */
    static boolean isSame(@Nullable String origin, @Nullable String host) {
        if (origin == null) {
            return true;
        }
        try {
            return URI.create(origin).getAuthority() != null
                    && URI.create(origin).getAuthority().equalsIgnoreCase(host);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
