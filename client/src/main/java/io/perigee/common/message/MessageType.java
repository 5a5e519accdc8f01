package io.perigee.common.message;

/**
 * The kind of a message, for hooks. A message trace has the ordinal.
 */
public enum MessageType
{
    /** Delivered at once. */
    Normal_Msg,
    /** Of a transaction that is not decided. */
    Trans_Msg_Half,
    /** Of a committed transaction. */
    Trans_msg_Commit,
    /** Delivered later. */
    Delay_Msg,
    /** Not used by this client. */
    Order_Msg
}
