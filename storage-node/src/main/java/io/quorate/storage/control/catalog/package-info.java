/**
 * Serves the catalog to gateways and nodes, and commits its changes one at a time at the leader of
 * {@code meta}.
 */
package io.quorate.storage.control.catalog;
