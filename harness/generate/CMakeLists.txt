# Makes scripts from plans and seeds. Pure.
