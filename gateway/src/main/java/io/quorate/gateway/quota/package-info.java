/** Tenants' rate limits, and the metering of their traffic. */
package io.quorate.gateway.quota;
