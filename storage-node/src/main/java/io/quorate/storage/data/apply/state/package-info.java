/**
 * The state of a group as readers see it: the layout of its keys and rows, its shards, its usage
 * and its holds on history.
 */
package io.quorate.storage.data.apply.state;
