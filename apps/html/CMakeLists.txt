grey_module(html)
