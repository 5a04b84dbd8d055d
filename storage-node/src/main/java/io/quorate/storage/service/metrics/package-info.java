/** HTTP endpoints for operators: liveness, readiness and Prometheus metrics. */
package io.quorate.storage.service.metrics;
