/** Tenants' rate limits, divided between gateways. */
package io.quorate.storage.service.rates;
