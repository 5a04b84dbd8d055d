/**
 * The catalog of group {@code meta} as a node sees it: its records, the feed that notifies the
 * node's components of each new view, and pure plans for the writes that the cluster makes itself,
 * such as the bootstrap. Changes that users request are decided in {@code admin}.
 */
package io.quorate.storage.cluster.catalog;
