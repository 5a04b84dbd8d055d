/** Verifies tokens of external issuers, and maps their claims to tenants and roles. */
package io.quorate.gateway.issuer;
