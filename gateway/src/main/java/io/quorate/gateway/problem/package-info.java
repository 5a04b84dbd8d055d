/** Error responses as problem+json (RFC 9457), and request ids. */
package io.quorate.gateway.problem;
