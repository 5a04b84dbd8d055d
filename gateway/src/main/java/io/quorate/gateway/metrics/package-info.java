/** The gateway's Prometheus metrics. */
package io.quorate.gateway.metrics;
