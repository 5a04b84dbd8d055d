/**
 * The composition root. {@code StorageNodeMain} reads the command line, {@code StorageNode} starts
 * and stops a node, and each {@code *Wiring} class constructs and connects the parts of one
 * subject. Only this package knows the implementations of Raft and of the storage engine. Code that
 * decides or serves something belongs in the package of its subject.
 */
package io.quorate.storage.node;
