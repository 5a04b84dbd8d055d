/** Authentication and authorization: the pure part that gateway and storage node share. */
package io.quorate.model.access;
