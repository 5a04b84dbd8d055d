/**
 * What all other layers build on: the configuration, files, the memory budget, the throttle of
 * background work, and the identity of the node.
 */
package io.quorate.storage.platform;
