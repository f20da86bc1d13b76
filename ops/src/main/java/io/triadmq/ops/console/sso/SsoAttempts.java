package io.triadmq.ops.console.sso;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.ops.console.web.Secrets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Issues and checks the {@code state} parameter of the sign-ins that are in flight at the provider. Thread-safe.
 *
 * <p>The state is the attempt itself, encrypted with AES-GCM under a key of this process. So the console stores nothing for
 * an anonymous visitor, and no flood of attempts can evict another attempt. The browser's random cookie is the associated
 * data, so a state is valid only in the browser that began the attempt. That prevents login CSRF.
 */
public final class SsoAttempts {
    /** The time that a person has at the provider. */
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Providers limit the length of the state. A longer link is replaced by the first page. */
    private static final int MAX_NEXT_CHARS = 500;

    /** At the limit the oldest entry is dropped. The provider still refuses a second use of its code. */
    private static final int MAX_COMPLETED = 10_000;

    private static final int IV_DIGITS = 24;
    private static final int TAG_BITS = 128;

    /**
     * One sign-in in flight.
     *
     * @param verifier the PKCE code verifier
     * @param next the console's page to show afterwards
     */
    public record Attempt(String state, String nonce, String verifier, String next) {}

    private final SecretKey key = new SecretKeySpec(HexFormat.of().parseHex(Secrets.random()), "AES");
    private final Set<String> completedNonces = new LinkedHashSet<>();
    private final InstantSource clock;

    public SsoAttempts(InstantSource clock) {
        this.clock = clock;
    }

    /** @param browser the value of the browser's cookie */
    public Attempt begin(String browser, String next) {
        String nonce = Secrets.random();
        String verifier = Secrets.random() + Secrets.random();
        String link = next.length() > MAX_NEXT_CHARS ? "/" : next;
        String plain = (clock.millis() + TIMEOUT.toMillis()) + " " + nonce + " " + verifier + " " + link;
        String iv = Secrets.random().substring(0, IV_DIGITS);
        try {
            byte[] sealed = cipher(Cipher.ENCRYPT_MODE, iv, browser).doFinal(plain.getBytes(UTF_8));
            return new Attempt(
                    iv + Base64.getUrlEncoder().withoutPadding().encodeToString(sealed), nonce, verifier, link);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES-GCM", e);
        }
    }

    /** The attempt of a state; empty if this browser did not begin it, or if it has expired or completed. */
    public synchronized Optional<Attempt> find(String browser, String state) {
        if (state.length() < IV_DIGITS + TAG_BITS / 4) {
            return Optional.empty();
        }
        String[] fields;
        try {
            byte[] plain = cipher(Cipher.DECRYPT_MODE, state.substring(0, IV_DIGITS), browser)
                    .doFinal(Base64.getUrlDecoder().decode(state.substring(IV_DIGITS)));
            fields = new String(plain, UTF_8).split(" ", 4);
        } catch (GeneralSecurityException | IllegalArgumentException notIssuedHere) {
            return Optional.empty();
        }
        Attempt attempt = new Attempt(state, fields[1], fields[2], fields[3]);
        boolean expired = clock.millis() >= Long.parseLong(fields[0]);
        return expired || completedNonces.contains(attempt.nonce()) ? Optional.empty() : Optional.of(attempt);
    }

    /** True for one caller only. Call it after the provider has identified the person, because it stores an entry. */
    public synchronized boolean complete(Attempt attempt) {
        boolean first = completedNonces.add(attempt.nonce());
        if (completedNonces.size() > MAX_COMPLETED) {
            completedNonces.remove(completedNonces.iterator().next());
        }
        return first;
    }

    private Cipher cipher(int mode, String iv, String browser) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, HexFormat.of().parseHex(iv)));
        cipher.updateAAD(browser.getBytes(UTF_8));
        return cipher;
    }
}
