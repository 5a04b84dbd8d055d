/**
 * The founding of a cluster: an empty node takes part in a new group {@code meta} only after all
 * initial nodes have said that they are empty too.
 */
package io.quorate.storage.cluster.founding;
