/**
 * The data path of a replica, from a command to the disk. It knows nothing about other groups or
 * about the control plane.
 */
package io.quorate.storage.data;
