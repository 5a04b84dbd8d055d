/** Request latency diagnostics: the slow request log and OpenTelemetry traces. */
package io.quorate.gateway.trace;
