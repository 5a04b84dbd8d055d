/**
 * The control plane. The catalog describes the desired state of the cluster: {@code admin} and
 * {@code job} change it, and {@code controller} brings each node into line with it.
 */
package io.quorate.storage.control;
