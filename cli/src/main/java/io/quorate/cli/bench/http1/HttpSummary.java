package io.quorate.cli.bench.http1;

/**
 * What is known of a response when it is complete.
 *
 * @param errorText the first bytes of the body, of responses of status 300 and above only
 */
public record HttpSummary(int status, long bodyBytes, String errorText) {}
