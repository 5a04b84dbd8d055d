package io.quorate.cli.bench.http1;

/**
 * A summary of a complete response.
 *
 * @param errorText the start of the body for a status of 300 or above; otherwise empty
 */
public record HttpSummary(int status, long bodyBytes, String errorText) {}
