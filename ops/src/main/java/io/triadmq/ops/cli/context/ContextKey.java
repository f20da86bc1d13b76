package io.triadmq.ops.cli.context;

/** The settings of a context. */
enum ContextKey {
    NAMESRV("namesrv"),
    ACCESS_KEY("access-key"),
    SECRET_FILE("secret-file"),
    SECRET_ENV("secret-env"),
    TLS("tls"),
    TLS_CA("tls-ca"),
    TLS_CERT("tls-cert"),
    TLS_KEY("tls-key"),
    TLS_KEY_PASSWORD_FILE("tls-key-password-file");

    private final String label;

    ContextKey(String label) {
        this.label = label;
    }

    static ContextKey named(String label) {
        for (ContextKey key : values()) {
            if (key.label.equals(label)) {
                return key;
            }
        }
        throw new IllegalArgumentException("unknown key '" + label + "'");
    }

    boolean isPath() {
        return switch (this) {
            case SECRET_FILE, TLS_CA, TLS_CERT, TLS_KEY, TLS_KEY_PASSWORD_FILE -> true;
            case NAMESRV, ACCESS_KEY, SECRET_ENV, TLS -> false;
        };
    }

    /** The key in the file, which is also the option's name without its dashes. */
    @Override
    public String toString() {
        return label;
    }
}
