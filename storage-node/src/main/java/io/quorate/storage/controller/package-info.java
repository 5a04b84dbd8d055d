/** The control plane: brings the cluster to the state that the catalog describes. */
package io.quorate.storage.controller;
