package io.triadmq.ops.console.sso;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jwt.JWT;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.util.JSONObjectUtils;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.LogoutRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import io.triadmq.ops.console.sso.SsoAttempts.Attempt;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Reply;
import java.io.IOException;
import java.net.URI;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs the authorization code flow with one provider. Each sign-in fetches the provider's metadata and keys, so a new key
 * works at once, a withdrawn key stops working at once, and the console starts without the provider. Thread-safe.
 *
 * <p>An {@link IOException} means that the provider is unavailable or misconfigured. Its message holds no secret.
 */
public final class OidcProvider {
    static final String DISCOVERY_PATH = "/.well-known/openid-configuration";

    private static final int MAX_CLOCK_SKEW_SECONDS = 60;

    /** By default, nginx refuses a request line above 8 KiB. A token with 150 group ids is longer. */
    private static final int MAX_LINK_CHARS = 8_000;

    /** Entra ID refuses a long link with the error AADSTS90015. The token of a person in many groups is too long. */
    private static final int MAX_ENTRA_LINK_CHARS = 1_999;

    /** With the default scope {@code profile}, a token of Entra ID names its tenant in this claim. */
    private static final String ENTRA_TENANT = "tid";

    /**
     * The result of a sign-in at the provider.
     *
     * @param signOutLink ends the person's session at the provider; empty if the provider has no such endpoint
     * @param groupsError why the person's groups or name are unknown, for the log; may be empty
     */
    public record Identity(Person person, String signOutLink, String groupsError) {}

    private final SsoConfig config;
    private final ClientID clientId;
    private final ProviderHttp http;

    /** @param maxCalls how many threads may wait for the provider; further calls wait briefly, and then fail */
    public OidcProvider(SsoConfig config, int maxCalls) {
        this.config = config;
        this.clientId = new ClientID(config.clientId());
        this.http = new ProviderHttp(config.tls(), maxCalls);
    }

    /** The provider's sign-in page for an attempt. */
    public URI signInLink(Attempt attempt) throws IOException, InterruptedException {
        Scope scope = new Scope("openid");
        config.scopes().forEach(scope::add);
        return new AuthenticationRequest.Builder(ResponseType.CODE, scope, clientId, config.redirectUri())
                .endpointURI(discover().getAuthorizationEndpointURI())
                .state(new State(attempt.state()))
                .nonce(new Nonce(attempt.nonce()))
                .codeChallenge(new CodeVerifier(attempt.verifier()), CodeChallengeMethod.S256)
                .build()
                .toURI();
    }

    /**
     * Exchanges a code for an ID token, and validates the token.
     *
     * @throws Problem if the token is invalid
     */
    public Identity identify(Attempt attempt, String code)
            throws IOException, InterruptedException, SsoRefusedException {
        OIDCProviderMetadata metadata = discover();
        OIDCTokens tokens = redeem(metadata, attempt, code);
        requirePublicKeySignature(tokens.getIDToken());
        Map<String, Object> claims = validate(tokens.getIDToken(), keys(metadata.getJWKSetURI()), attempt);
        requireHostedDomain(claims);
        Person person = Person.of(claims, config.nameClaim(), config.groupsClaim());
        int maxLinkChars = claims.containsKey(ENTRA_TENANT) ? MAX_ENTRA_LINK_CHARS : MAX_LINK_CHARS;
        String signOutLink = signOutLink(metadata, tokens.getIDToken(), maxLinkChars);
        boolean linksGroups = person.groups().isEmpty()
                && claims.get("_claim_names") instanceof Map<?, ?> elsewhere
                && elsewhere.containsKey(config.groupsClaim());
        if (linksGroups) {
            return new Identity(person, signOutLink, "the token only links to the claim, as for too many groups");
        }
        if (!person.groups().isEmpty() && hasName(person)) {
            return new Identity(person, signOutLink, "");
        }
        try {
            return new Identity(completed(person, claims, metadata, tokens), signOutLink, "");
        } catch (IOException e) {
            return new Identity(person, signOutLink, "cannot read UserInfo: " + e.getMessage());
        }
    }

    private static boolean hasName(Person person) {
        return !person.name().equals(person.subject());
    }

    /** Comes before the keys are fetched, because Authentik without a signing key serves no valid key set. */
    private static void requirePublicKeySignature(JWT token) {
        if (JWSAlgorithm.Family.HMAC_SHA.contains(token.getHeader().getAlgorithm())) {
            throw Problem.forbidden(
                    "ssoSharedKey", token.getHeader().getAlgorithm().getName());
        }
    }

    private void requireHostedDomain(Map<String, Object> claims) {
        String wanted = config.hostedDomain();
        if (wanted != null && !(claims.get("hd") instanceof String domain && domain.equalsIgnoreCase(wanted))) {
            throw Problem.forbidden("ssoOtherDomain", wanted);
        }
    }

    /**
     * Adds the name and the groups that the token lacks. In the code flow, a provider may keep the ID token small, and serve the claims
     * of scopes only as UserInfo.
     */
    private Person completed(Person person, Map<String, Object> token, OIDCProviderMetadata metadata, OIDCTokens tokens)
            throws IOException, InterruptedException {
        URI endpoint = metadata.getUserInfoEndpointURI();
        if (!SsoConfig.isSecure(endpoint)) {
            return person;
        }
        Map<String, Object> claims;
        try {
            claims = new HashMap<>(JSONObjectUtils.parse(http.get(endpoint, tokens.getAccessToken())));
        } catch (ParseException e) {
            throw new IOException(endpoint + " did not answer with a JSON object", e);
        }
        if (!person.subject().equals(claims.get("sub"))) {
            throw new IOException(endpoint + " answered for another subject");
        }
        // These two decide whether an email address counts, so they come from the signed token.
        claims.put("iss", token.get("iss"));
        claims.put("hd", token.get("hd"));
        Person served = Person.of(claims, config.nameClaim(), config.groupsClaim());
        return new Person(
                person.subject(),
                hasName(person) ? person.name() : served.name(),
                person.groups().isEmpty() ? served.groups() : person.groups());
    }

    /** Some providers require the token as a hint, so only a link that would be too long names the client instead. */
    private String signOutLink(OIDCProviderMetadata metadata, JWT token, int maxChars) {
        URI endpoint = metadata.getEndSessionEndpointURI();
        if (!SsoConfig.isSecure(endpoint)) {
            return "";
        }
        URI back = config.publicUrl().resolve("/sign-in");
        String link = new LogoutRequest(endpoint, token, back, null).toURI().toString();
        if (link.length() <= maxChars) {
            return link;
        }
        return endpoint + (endpoint.getRawQuery() == null ? "?" : "&") + "client_id=" + Links.encoded(config.clientId())
                + "&post_logout_redirect_uri=" + Links.encoded(back.toString());
    }

    private OIDCProviderMetadata discover() throws IOException, InterruptedException {
        String issuer = config.issuer().toString();
        URI url = URI.create(issuer.replaceFirst("/$", "") + DISCOVERY_PATH);
        OIDCProviderMetadata metadata;
        try {
            metadata = OIDCProviderMetadata.parse(http.get(url));
        } catch (ParseException e) {
            throw new IOException(url + " is not the metadata of an OpenID provider: " + e.getMessage(), e);
        }
        if (!metadata.getIssuer().getValue().equals(issuer)) {
            throw new IOException(
                    "the setting issuer is " + issuer + ", but the provider's is " + metadata.getIssuer());
        }
        for (URI endpoint : Arrays.asList(
                metadata.getAuthorizationEndpointURI(), metadata.getTokenEndpointURI(), metadata.getJWKSetURI())) {
            if (!SsoConfig.isSecure(endpoint)) {
                throw new IOException(url + " must name endpoints with https://, but names " + endpoint);
            }
        }
        return metadata;
    }

    private OIDCTokens redeem(OIDCProviderMetadata metadata, Attempt attempt, String code)
            throws IOException, InterruptedException, SsoRefusedException {
        URI endpoint = metadata.getTokenEndpointURI();
        AuthorizationCodeGrant grant = new AuthorizationCodeGrant(
                new AuthorizationCode(code), config.redirectUri(), new CodeVerifier(attempt.verifier()));
        SsoSecret secret = config.clientSecret();
        TokenRequest.Builder request = secret == null
                ? new TokenRequest.Builder(endpoint, clientId, grant)
                : new TokenRequest.Builder(endpoint, authentication(metadata, new Secret(secret.read())), grant);
        TokenResponse response;
        try {
            response = OIDCTokenResponseParser.parse(http.post(request.build().toHTTPRequest()));
        } catch (ParseException mayQuoteTokens) {
            throw new IOException(endpoint + " answered with a malformed token response");
        }
        if (response instanceof OIDCTokenResponse success) {
            OIDCTokens tokens = success.getOIDCTokens();
            if (tokens.getIDToken() == null) {
                throw new IOException(endpoint + " answered without an ID token");
            }
            return tokens;
        }
        ErrorObject error = response.toErrorResponse().getErrorObject();
        if (error.getCode() == null) {
            throw new IOException(endpoint + " answered with HTTP status " + error.getHTTPStatusCode());
        }
        throw new SsoRefusedException(error.getCode(), error.getDescription());
    }

    private ClientAuthentication authentication(OIDCProviderMetadata metadata, Secret secret) {
        List<ClientAuthenticationMethod> methods = metadata.getTokenEndpointAuthMethods();
        return methods == null || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC)
                ? new ClientSecretBasic(clientId, secret)
                : new ClientSecretPost(clientId, secret);
    }

    private JWKSet keys(URI url) throws IOException, InterruptedException {
        try {
            return JWKSet.parse(http.get(url));
        } catch (java.text.ParseException e) {
            throw new IOException(url + " is not a JWK set: " + e.getMessage(), e);
        }
    }

    /** Accepts only public-key signatures, so neither an unsigned token nor one that is signed with the client secret. */
    private Map<String, Object> validate(JWT token, JWKSet keys, Attempt attempt) {
        IDTokenValidator validator = new IDTokenValidator(
                new Issuer(config.issuer()),
                clientId,
                new JWSVerificationKeySelector<>(JWSAlgorithm.Family.SIGNATURE, new ImmutableJWKSet<>(keys)),
                null);
        validator.setMaxClockSkew(MAX_CLOCK_SKEW_SECONDS);
        try {
            return validator.validate(token, new Nonce(attempt.nonce())).toJSONObject();
        } catch (BadJOSEException | JOSEException e) {
            throw new Problem(Reply.FORBIDDEN, "ssoBadToken", String.valueOf(e.getMessage()));
        }
    }
}
