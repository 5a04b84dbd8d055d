/**
 * What operators monitor: liveness, readiness, Prometheus metrics, and the cluster's time series.
 */
package io.quorate.storage.service.metrics;
