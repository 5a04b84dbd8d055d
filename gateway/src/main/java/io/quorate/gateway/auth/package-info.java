/** Authentication: sign-in, tokens and their verification. */
package io.quorate.gateway.auth;
