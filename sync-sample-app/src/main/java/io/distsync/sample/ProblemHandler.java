package io.distsync.sample;

import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.StaleTokenException;
import io.distsync.error.SyncException;
import io.distsync.error.UndecodableStateException;
import java.util.List;
import java.util.Map;
import org.apache.tomcat.util.http.InvalidParameterException;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.http.converter.HttpMessageNotReadableException;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.context.request.ServletWebRequest;
import org.springframework.web.context.request.WebRequest;
import org.springframework.web.servlet.mvc.method.annotation.ResponseEntityExceptionHandler;
import org.springframework.web.util.DisconnectedClientHelper;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

/**
 * Translates exceptions to problem details (RFC 9457). For a failed change, the {@code outcome} property is {@code
 * not-applied}, {@code unknown} or, for a burst, {@code partly-applied}, so the client knows whether a retry is safe. A
 * client error (4xx) without that property was not applied.
 */
@RestControllerAdvice
final class ProblemHandler extends ResponseEntityExceptionHandler {

    private static final String RETRY_SECONDS = "1";

    @ExceptionHandler({
        InvalidInputException.class,
        CounterOverflowException.class,
        BusyException.class,
        BurstFailedException.class,
        SyncException.class
    })
    @Nullable
    ResponseEntity<Object> handleExpected(RuntimeException e, WebRequest request) {
        return respond(e, problemOf(e), request);
    }

    /** Handles parameters that the server rejects as malformed or too large. */
    @ExceptionHandler
    @Nullable
    ResponseEntity<Object> handleUnreadableParameters(InvalidParameterException e, WebRequest request) {
        HttpStatus status = HttpStatus.resolve(e.getErrorCode());
        return respond(
                e,
                problem(
                        status == null ? HttpStatus.BAD_REQUEST : status,
                        "The parameters of the request cannot be read."),
                request);
    }

    /** Logs any other exception and returns a response that reveals no internal details. */
    @ExceptionHandler
    @Nullable
    ResponseEntity<Object> handleUnexpected(Exception e, WebRequest request) {
        if (DisconnectedClientHelper.isClientDisconnectedException(e)) {
            return null;
        }
        logger.error("Request failed: " + request.getDescription(false), e);
        ProblemDetail problem = problem(HttpStatus.INTERNAL_SERVER_ERROR, "The request failed on this node.");
        return respond(e, with(problem, "outcome", "unknown"), request);
    }

    /** Reports the field at which parsing of the body failed. */
    @Override
    protected @Nullable ResponseEntity<Object> handleHttpMessageNotReadable(
            HttpMessageNotReadableException e, HttpHeaders headers, HttpStatusCode status, WebRequest request) {
        if (e.getCause() instanceof UnrecognizedPropertyException unknown) {
            return respond(
                    e,
                    problemOf(InvalidInputException.unknown(
                            unknown.getPropertyName(),
                            unknown.getKnownPropertyIds().stream()
                                    .map(String::valueOf)
                                    .toList())),
                    request);
        }
        if (e.getCause() instanceof JacksonException cause
                && (cause instanceof DatabindException || cause instanceof InputCoercionException)
                && !cause.getPath().isEmpty()) {
            String field = cause.getPath().get(0).getPropertyName();
            return respond(e, invalid(field, "'" + field + "' is of the wrong type or out of range."), request);
        }
        String detail = "The body must be a JSON object of at most 64 kB.";
        if (request.getDescription(false).endsWith("/api/state")) {
            detail += " Example: {\"counter\": 1, \"note\": \"text\"}";
        }
        return respond(e, problem(HttpStatus.BAD_REQUEST, detail), request);
    }

    /** Names the path of the request, which Spring Framework 7.1 no longer does by itself. */
    @Override
    protected ResponseEntity<Object> createResponseEntity(
            @Nullable Object body, HttpHeaders headers, HttpStatusCode status, WebRequest request) {
        if (body instanceof ProblemDetail problem && request instanceof ServletWebRequest servlet) {
            problem.setInstance(
                    ProblemErrorController.instance(servlet.getRequest().getRequestURI()));
        }
        return super.createResponseEntity(body, headers, status, request);
    }

    private @Nullable ResponseEntity<Object> respond(Exception e, ProblemDetail problem, WebRequest request) {
        HttpStatusCode status = HttpStatusCode.valueOf(problem.getStatus());
        HttpHeaders headers = new HttpHeaders();
        if (status.equals(HttpStatus.SERVICE_UNAVAILABLE) || status.equals(HttpStatus.TOO_MANY_REQUESTS)) {
            headers.set(HttpHeaders.RETRY_AFTER, RETRY_SECONDS);
        }
        return handleExceptionInternal(e, problem, headers, status, request);
    }

    private static ProblemDetail problemOf(RuntimeException e) {
        if (e instanceof InvalidInputException invalid) {
            return invalid(invalid.field(), messageOf(e));
        }
        if (e instanceof BusyException busy) {
            return problem(busy.status(), messageOf(e));
        }
        if (e instanceof BurstFailedException failed && e.getCause() instanceof RuntimeException cause) {
            ProblemDetail problem = problemOf(cause);
            problem.setDetail(messageOf(failed) + " One increment failed with: " + messageOf(cause));
            problem.setProperty("outcome", failed.outcome());
            return with(with(problem, "applied", failed.applied()), "requested", failed.requested());
        }
        if (e instanceof OutcomeUnknownException) {
            return with(
                    problem(
                            HttpStatus.GATEWAY_TIMEOUT,
                            "The change may or may not have been applied; read the state before you try again. "
                                    + messageOf(e)),
                    "outcome",
                    "unknown");
        }
        return with(problem(statusOf(e), messageOf(e)), "outcome", "not-applied");
    }

    private static HttpStatus statusOf(RuntimeException notApplied) {
        if (notApplied instanceof CounterOverflowException
                || notApplied instanceof UndecodableStateException
                || notApplied instanceof StaleTokenException) {
            return HttpStatus.CONFLICT; // the request conflicts with the current state
        }
        if (notApplied instanceof RejectedException) {
            return HttpStatus.UNPROCESSABLE_CONTENT;
        }
        return notApplied instanceof NotAppliedException
                ? HttpStatus.SERVICE_UNAVAILABLE
                : HttpStatus.INTERNAL_SERVER_ERROR;
    }

    private static ProblemDetail invalid(String field, String message) {
        return with(
                problem(HttpStatus.BAD_REQUEST, message),
                "errors",
                List.of(Map.of("field", field, "message", message)));
    }

    private static ProblemDetail problem(HttpStatus status, String detail) {
        return ProblemDetail.forStatusAndDetail(status, detail);
    }

    private static ProblemDetail with(ProblemDetail problem, String property, Object value) {
        problem.setProperty(property, value);
        return problem;
    }

    private static String messageOf(RuntimeException e) {
        String message = e.getMessage();
        return message == null ? e.getClass().getSimpleName() : message;
    }
}
