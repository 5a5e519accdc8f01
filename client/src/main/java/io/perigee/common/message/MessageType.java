package io.perigee.common.message;

/**
 * The kind of a message, for hooks. A message trace has the ordinal.
 */
public enum MessageType
{
    /** A message that is delivered at once. */
    Normal_Msg,
    /** The half message of a transaction that is not decided. */
    Trans_Msg_Half,
    /** The message of a committed transaction. */
    Trans_msg_Commit,
    /** A message that is delivered after a delay. */
    Delay_Msg,
    /** An ordered message; this client does not use this kind. */
    Order_Msg
}
