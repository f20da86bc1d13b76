package io.triadmq.broker.archive.objects;

import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.file.NoSuchFileException;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Turns a failure of the SDK into an error with the server's code and text, and the remedy. The error has no cause,
 * because the cause's text may hold a key.
 *
 * <p>If a store refuses a large upload before it has the body, only the status is known.
 */
final class S3Errors {
    private static final int MAX_TEXT_LENGTH = 500;

    /** A kind of request, with the rights that it needs in a policy of Amazon S3. */
    enum Action {
        LIST("s3:ListBucket on the bucket"),
        READ("s3:GetObject on the prefix, and s3:ListBucket on the bucket"),
        WRITE("s3:PutObject on the prefix, and set the URL's option sse if the policy demands encryption"),
        DELETE("s3:DeleteObject on the prefix");

        private final String rights;

        Action(String rights) {
            this.rights = rights;
        }
    }

    private final S3Keys keys;

    S3Errors(S3Keys keys) {
        this.keys = keys;
    }

    static String codeOf(S3Exception e) {
        AwsErrorDetails details = e.awsErrorDetails();
        return details == null ? "" : Objects.requireNonNullElse(details.errorCode(), "");
    }

    IOException ofAnswer(Action action, String key, S3Exception e) {
        String code = codeOf(e);
        if (code.equals("NoSuchKey") && action == Action.READ) {
            return new NoSuchFileException(key);
        }
        AwsErrorDetails details = e.awsErrorDetails();
        String text = details == null ? "" : printable(Objects.requireNonNullElse(details.errorMessage(), ""));
        String answer = ("status " + e.statusCode() + " " + printable(code)).strip()
                + (text.isEmpty() ? "" : " \"" + text + "\"");
        if (code.equals("InvalidObjectState")) {
            return new ColdObjectException(key, answer);
        }
        String remedy =
                code.toLowerCase(Locale.ROOT).startsWith("kms") || (e.statusCode() == 403 && text.contains("kms:"))
                        ? "check that the KMS key exists and is enabled, and allow kms:GenerateDataKey and kms:Decrypt on it"
                        : remedyOf(action, e);
        return new IOException("the bucket answers with " + answer + (remedy == null ? "" : "; " + remedy));
    }

    private @Nullable String remedyOf(Action action, S3Exception e) {
        return switch (codeOf(e)) {
            case "SecondLevelDomainForbidden", "PathStyleDomainForbidden" -> "add pathStyle=false to the URL";
            case "PublicEndpointForbidden" ->
                "set the URL's option endpoint to the region's internal one, https://oss-REGION-internal.aliyuncs.com";
            case "PermanentRedirect",
                    "AuthorizationHeaderMalformed",
                    "IllegalLocationConstraintException",
                    "InvalidRegion" -> regionRemedy(e);
            case "InvalidAccessKeyId", "SignatureDoesNotMatch" ->
                "check the access key and its secret, and that the endpoint is their store's";
            case "ExpiredToken", "InvalidToken", "TokenRefreshRequired" -> "renew the session token";
            case "RequestTimeTooSkewed" -> "correct this host's clock";
            case "NoSuchBucket" -> "create the bucket, or correct its name in the URL";
            case "NoSuchKey" -> "give the URL's option endpoint without the bucket's name";
            default -> remedyOfStatus(action, e);
        };
    }

    private @Nullable String remedyOfStatus(Action action, S3Exception e) {
        return switch (e.statusCode()) {
            case 301, 307 -> regionRemedy(e);
            // An answer to HEAD has no body, and the JDK drops that of a large upload which the store refuses early.
            case 401, 403 ->
                (codeOf(e).isEmpty() ? "check the access key and its secret, and allow " : "allow ") + action.rights;
            case 400, 404, 405, 501 ->
                "check that the URL's endpoint has the scheme and port of the store's S3 API, and that the store supports the URL's options";
            case 429, 500, 502, 503, 504 -> "check the store's health and its request limits";
            default -> null;
        };
    }

    private String regionRemedy(S3Exception e) {
        AwsErrorDetails details = e.awsErrorDetails();
        String region = details == null || details.sdkHttpResponse() == null
                ? null
                : details.sdkHttpResponse()
                        .firstMatchingHeader("x-amz-bucket-region")
                        .orElse(null);
        return region == null
                ? "set the URL's options region and endpoint to those of the bucket"
                : "set region=" + printable(region) + " in the URL, and any endpoint to that region's";
    }

    /** For a failure without an answer from the bucket. */
    IOException ofClient(Exception e) {
        String text = String.valueOf(e.getMessage());
        if (text.contains("Unable to load credentials")) {
            return new IOException(
                    "no credentials were found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the URL's option credentials");
        }
        if (text.contains("Unable to load region")) {
            return new IOException("no region was found; set AWS_REGION, or the URL's option region");
        }
        return new IOException(printable(connectionProblem(e, text)));
    }

    private static String connectionProblem(Exception e, String otherwise) {
        Throwable certificate = causeOf(e, CertificateException.class);
        if (certificate != null) {
            String said = String.valueOf(certificate.getMessage());
            if (said.contains("path building failed")) {
                return "no trusted authority has signed the store's certificate; set the URL's option ca to the PEM file of its authority";
            }
            return "the store's certificate is refused (" + said
                    + "); it must be valid now, and name the endpoint's host," + " or BUCKET.HOST with pathStyle=false";
        }
        Throwable tls = causeOf(e, SSLException.class);
        if (tls != null) {
            return "TLS with the store has failed (" + tls.getMessage()
                    + "); check that the endpoint's port expects https";
        }
        Throwable host = causeOf(e, UnknownHostException.class);
        if (host != null) {
            return "the host " + host.getMessage()
                    + " is unknown; check the URL's endpoint and region, and set pathStyle=true"
                    + " if the store has no host names for buckets";
        }
        Throwable connection = causeOf(e, ConnectException.class);
        return connection == null
                ? otherwise
                : "the store cannot be reached (" + connection.getMessage()
                        + "); check the URL's endpoint, and that the store runs";
    }

    private static @Nullable Throwable causeOf(Throwable failure, Class<? extends Throwable> type) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return cause;
            }
        }
        return null;
    }

    /** One line of limited length, without keys. */
    private String printable(String text) {
        String line = keys.hideIn(text).replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
        return line.length() > MAX_TEXT_LENGTH ? line.substring(0, MAX_TEXT_LENGTH) + "..." : line;
    }
}
