package io.triadmq.ops.console.sso;

import org.jspecify.annotations.Nullable;

/** The provider's OAuth error. The message adds the provider's description, which may name internals and is only for the log. */
public final class SsoRefusedException extends Exception {
    private static final int MAX_MESSAGE_CHARS = 400;

    private final String code;

    /** Both texts may come from the query of any visitor's link. */
    public SsoRefusedException(String code, @Nullable String description) {
        super(shortened(description == null || description.isEmpty() ? code : code + ": " + description));
        this.code = code.matches("\\w{1,64}") ? code : "?";
    }

    private static String shortened(String text) {
        return text.substring(0, Math.min(text.length(), MAX_MESSAGE_CHARS));
    }

    /** One word, such as {@code access_denied}, which a page may show. */
    public String code() {
        return code;
    }
}
