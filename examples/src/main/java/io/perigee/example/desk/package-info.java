/**
 * A desk whose orders come from a feed, with cancel on disconnect and a record of when and who.
 */
package io.perigee.example.desk;
