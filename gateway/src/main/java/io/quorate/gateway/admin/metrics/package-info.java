/** The time series of the cluster, its nodes and its tenants, from which charts are drawn. */
package io.quorate.gateway.admin.metrics;
