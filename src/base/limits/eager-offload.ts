/** Whether the scan thread and the launchers get even the smallest work, so that tests with small projects reach them. */
export const OFFLOADS_EAGERLY = process.env['HG_EAGER_OFFLOAD'] === '1'
